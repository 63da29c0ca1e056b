//! The team: its list, invitations, and the page of one member.

use std::sync::Arc;

use arbiter_api::{
    OperatorRole::{self, Admin, BoxOffice, Finance, Programme},
    RoleSet,
    team::{MemberView, check_member_name},
};
use arbiter_common::{
    body::PathSegments,
    commands::{invitation_link, new_secret},
    connection::ConsoleOrigin,
};
use arbiter_state::team::TeamCommand;
use axum::{
    Extension,
    extract::{RawQuery, State},
    response::{IntoResponse as _, Redirect, Response},
};
use common::http::Refusal;
use http::StatusCode;
use region_api::{Code, VenueZone};

use crate::{
    contents::layout::{ConfirmPage, moment_text, page, role_text},
    context::{ConsoleContext, wall_time},
    sessions::{ConsoleForm, ConsoleOperator},
};

/// Each role with what it is for.
const ROLES: [(OperatorRole, &str); 4] = [
    (Programme, "Concerts, prices, codes and messages"),
    (Finance, "Orders, refunds, exports and invoices"),
    (BoxOffice, "Orders, the box office and the door"),
    (Admin, "Everything, also the team, the shop's settings and cancelling a concert"),
];

/// A form with roles, as it was typed, and why it was refused.
#[derive(Default)]
struct MemberForm {
    name: String,
    roles: RoleSet,
    refusal: Option<Refusal>,
}

impl MemberForm {
    fn read(form: &ConsoleForm) -> Self {
        let roles = ROLES.iter().map(|(role, _)| *role);
        let roles = roles.filter(|role| !form.text(&role.to_string()).is_empty()).collect();
        Self { name: form.text("name").to_owned(), roles, refusal: None }
    }

    /// The typed name, with hyphens for its spaces.
    fn member_name(&self) -> String {
        Vec::from_iter(self.name.split_whitespace()).join("-")
    }

    fn has_bad_name(&self) -> bool {
        self.refusal.is_some() && check_member_name(&self.member_name()).is_err()
    }

    fn choices(&self) -> [(OperatorRole, &'static str, bool); 4] {
        ROLES.map(|(role, purpose)| (role, purpose, self.roles.contains(role)))
    }

    fn status(&self) -> StatusCode {
        let status = self.refusal.as_ref().map_or(200, |refusal| refusal.code().status());
        StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR)
    }
}

#[derive(askama::Template)]
#[template(path = "team.html")]
struct TeamPage {
    members: Vec<MemberView>,
    has_address: bool,
    zone: Option<VenueZone>,
    /// `changed` or `removed` after such a form.
    done: String,
    form: MemberForm,
}

#[derive(askama::Template)]
#[template(path = "member.html")]
struct MemberPage {
    member: MemberView,
    form: MemberForm,
}

#[derive(askama::Template)]
#[template(path = "invitation_link.html")]
struct InvitationLinkPage<'a> {
    name: &'a str,
    link: String,
}

async fn team_page(context: &ConsoleContext, done: String, form: MemberForm) -> Response {
    let zone = context.shop_zone().await;
    let members = context.arbiter.team().accounts().map(|it| it.view(wall_time())).collect();
    let has_address = context.arbiter.console_url().is_some();
    page(form.status(), &TeamPage { members, has_address, zone, done, form })
}

fn find_member(context: &ConsoleContext, name: &str) -> Result<MemberView, Refusal> {
    let member = context.arbiter.team().account(name).map(|account| account.view(wall_time()));
    member.ok_or_else(|| Refusal::not_found("member"))
}

/// `GET /console/team`
pub(crate) async fn show_team(
    State(context): State<Arc<ConsoleContext>>,
    RawQuery(done): RawQuery,
) -> Response {
    team_page(&context, done.unwrap_or_default(), MemberForm::default()).await
}

/// `POST /console/team`
pub(crate) async fn invite_member(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    origin: Option<Extension<ConsoleOrigin>>,
    form: ConsoleForm,
) -> Response {
    let form = MemberForm::read(&form);
    let name = form.member_name();
    // A namesake must not end the access of a colleague. A double click invites again.
    let invited = if find_member(&context, &name).is_ok_and(|it| it.last_sign_in_at.is_some()) {
        Err(Refusal::new(Code::Conflict, format!("{name} is a member already")))
    } else {
        invite(&context, &operator, origin.as_deref(), &name, form.roles).await
    };
    match invited {
        Ok(link_page) => link_page,
        Err(it) => {
            team_page(&context, String::new(), MemberForm { refusal: Some(it), ..form }).await
        }
    }
}

/// `POST /console/team/{member}/invitation`
pub(crate) async fn invite_again(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    origin: Option<Extension<ConsoleOrigin>>,
    path: PathSegments,
    _from_this_site: ConsoleForm,
) -> Result<Response, Refusal> {
    let MemberView { name, roles, .. } = find_member(&context, path.text(0))?;
    invite(&context, &operator, origin.as_deref(), &name, roles).await
}

/// Answers with the link. Only its digest is stored, so no other page can show it.
async fn invite(
    context: &ConsoleContext,
    operator: &str,
    origin: Option<&ConsoleOrigin>,
    name: &str,
    roles: RoleSet,
) -> Result<Response, Refusal> {
    check_member_name(name)?;
    let origin = origin.map(|it| it.origin.as_str()).or(context.arbiter.console_url());
    let no_address = || Refusal::new(Code::Conflict, "the console has no address of its own");
    let (secret, invitation) = new_secret();
    let link = invitation_link(origin.ok_or_else(no_address)?, &secret);

    let command = TeamCommand::Invite { name: name.into(), roles, invitation, keeps_admin: true };
    context.change_team(operator, command).await?;
    Ok(page(StatusCode::OK, &InvitationLinkPage { name, link }))
}

/// `GET /console/team/{member}`
pub(crate) async fn show_member(
    State(context): State<Arc<ConsoleContext>>,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let member = find_member(&context, path.text(0))?;
    let form = MemberForm { roles: member.roles, ..MemberForm::default() };
    Ok(page(StatusCode::OK, &MemberPage { member, form }))
}

/// `POST /console/team/{member}`
pub(crate) async fn change_roles(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let (member, mut form) = (find_member(&context, path.text(0))?, MemberForm::read(&form));
    let (name, roles) = (member.name.clone(), form.roles);
    let command = TeamCommand::ChangeRoles { name, roles, keeps_admin: true };
    form.refusal = context.change_team(&operator, command).await.err();
    Ok(match form.refusal {
        Some(_) => page(form.status(), &MemberPage { member, form }),
        None if member.name == operator && !roles.contains(Admin) => {
            Redirect::to("/console/concerts").into_response()
        }
        None => Redirect::to("/console/team?changed").into_response(),
    })
}

/// `GET /console/team/{member}/remove`
pub(crate) async fn ask_to_remove(
    State(context): State<Arc<ConsoleContext>>,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let MemberView { name, .. } = find_member(&context, path.text(0))?;
    let question = ConfirmPage {
        heading: format!("Remove {name}?"),
        lines: vec![
            format!("{name} is logged out at once, and no passkey or link works any more."),
            format!("The door phones that {name} has signed in stop working."),
            "Earlier actions stay in the record under this name.".to_owned(),
        ],
        mail: None,
        action: format!("/console/team/{name}/remove"),
        fields: Vec::new(),
        button: format!("Remove {name}"),
        back: format!("/console/team/{name}"),
    };
    Ok(page(StatusCode::OK, &question))
}

/// `POST /console/team/{member}/remove`
pub(crate) async fn remove_member(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    path: PathSegments,
    _from_this_site: ConsoleForm,
) -> Result<Redirect, Refusal> {
    let MemberView { name, .. } = find_member(&context, path.text(0))?;
    context.change_team(&operator, TeamCommand::Remove { name, keeps_admin: true }).await?;
    Ok(Redirect::to("/console/team?removed"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bad_name_is_marked_at_its_field() {
        for (name, is_bad) in [("Jörg Kim", true), ("Joerg Kim", false)] {
            let refusal = Some(Refusal::new(Code::Conflict, "another reason"));
            let form = MemberForm { name: name.to_owned(), refusal, ..MemberForm::default() };
            let (members, done) = (Vec::new(), String::new());
            let html = TeamPage { members, has_address: true, zone: None, done, form }.to_string();
            assert_eq!(html.contains("aria-invalid"), is_bad, "{html}");
            assert_eq!(html.contains("another reason"), !is_bad, "{html}");
        }
    }
}
