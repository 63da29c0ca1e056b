//! The command `team`: the people who sign in to the console with passkeys.

use crate::confirmation::Confirmation;
use crate::{CommandContext, output};
use anyhow::{Context as _, Result};
use arbiter_api::team::{InvitationReply, MemberView, RolesRequest, TeamView, check_member_name};
use arbiter_api::{CommandReply, OperatorRole, RoleSet};
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use cluster::persons::parse_role;
use region_api::Timestamp;

/// Arguments of `team`.
#[derive(Debug, clap::Args)]
pub struct TeamArgs {
    #[command(subcommand)]
    command: TeamCommand,
}

#[derive(Debug, clap::Subcommand)]
enum TeamCommand {
    /// Print a link with which a person joins. It works once, for three days
    ///
    /// For a member it replaces the passkeys, as after a lost phone: the old ones and all sessions
    /// end at once. It then asks first.
    Invite {
        #[command(flatten)]
        member: MemberArgs,
        #[command(flatten)]
        confirmation: Confirmation,
    },
    /// List the members with their roles, last sign-in and open invitations
    List,
    /// Replace a member's roles, also in open sessions
    Change(MemberArgs),
    /// End a member's sessions and invitation, and sign out the door phones that it has signed in
    Remove {
        /// The member's name
        #[arg(value_parser = parse_name)]
        name: String,
    },
}

#[derive(Debug, clap::Args)]
struct MemberArgs {
    /// The member's name in the records, such as ann
    #[arg(value_parser = parse_name)]
    name: String,
    /// admin, programme, finance or box_office. Repeat it for several roles
    #[arg(long, required = true, num_args = 1.., value_delimiter = ',', value_parser = parse_role)]
    role: Vec<OperatorRole>,
}

fn parse_name(text: &str) -> Result<String> {
    check_member_name(text)?;
    Ok(text.to_owned())
}

pub async fn run(context: &CommandContext, args: TeamArgs) -> Result<()> {
    let arbiters = ArbiterClient::of(&ClusterFile::read(&context.home)?);
    let arbiters = arbiters.context("the arbiters keep the team; a standalone region has none")?;
    let reply: CommandReply = match args.command {
        TeamCommand::Invite { member, confirmation } => {
            let TeamView { members, .. } = arbiters.get("/v1/team").await?;
            confirmation.ask_if_doubtful(replacement_warning(&members, &member.name).as_slice())?;
            return invite(context, &arbiters, member).await;
        }
        TeamCommand::List => return list(context, &arbiters.get("/v1/team").await?),
        TeamCommand::Change(MemberArgs { name, role }) => {
            let request = RolesRequest { roles: RoleSet::from(role) };
            arbiters.put(&format!("/v1/team/{name}/roles"), &request).await?
        }
        TeamCommand::Remove { name } => arbiters.delete(&format!("/v1/team/{name}")).await?,
    };
    output::print_command_reply(context, &reply)
}

/// A second person with a member's name would lock that member out.
fn replacement_warning(members: &[MemberView], name: &str) -> Option<String> {
    members.iter().find(|member| member.name == name && member.passkeys > 0)?;
    Some(format!("{name} is a member already, and will lose all passkeys and sessions"))
}

/// Only the link goes to the standard output.
async fn invite(
    context: &CommandContext,
    arbiters: &ArbiterClient,
    MemberArgs { name, role }: MemberArgs,
) -> Result<()> {
    let request = RolesRequest { roles: RoleSet::from(role) };
    let path = format!("/v1/team/{name}/invitation");
    let invited: InvitationReply = arbiters.post(&path, &request).await?;
    if context.json {
        return output::json(&invited);
    }
    output::note(format_args!(
        "✓ {}. Give this link only to {name}. It works once, until {}.",
        invited.reply.said, invited.expires_at
    ));
    output::line(invited.link);
    Ok(())
}

fn list(context: &CommandContext, team: &TeamView) -> Result<()> {
    if context.json {
        return output::json(team);
    }
    if team.members.is_empty() {
        output::line("The team has no members.");
        output::advice("Begin with `cargo ops team invite NAME --role admin`.");
        return Ok(());
    }

    let mut table = output::table(&["name", "roles", "passkeys", "last sign-in", "invited until"]);
    let time = |at: Option<Timestamp>| at.map(|at| at.to_string()).unwrap_or_default();
    for member in &team.members {
        table.add_row([
            member.name.clone(),
            member.roles.to_string(),
            member.passkeys.to_string(),
            time(member.last_sign_in_at),
            time(member.invitation_expires_at),
        ]);
    }
    output::line(table);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_invitation_asks_only_if_a_member_would_lose_a_passkey() {
        let members = [("ann", 1), ("ben", 0)].map(|(name, passkeys)| MemberView {
            name: name.to_owned(),
            roles: OperatorRole::Finance.into(),
            passkeys,
            last_sign_in_at: None,
            invitation_expires_at: None,
        });
        let asks = ["ann", "ben", "cem"].map(|name| replacement_warning(&members, name).is_some());
        assert_eq!(asks, [true, false, false]);
    }
}
