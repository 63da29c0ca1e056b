//! The roles of tokens and members, and the table in which a server maps its routes to roles.
//!
//! Invariant: a route without a row is for `admin` only, so a forgotten row never grants anything.

use std::fmt;

use region_api::wire::ConcertDefinition;
use serde::{Deserialize, Serialize};
use thiserror::Error;

/// What an operator may do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OperatorRole {
    /// Everything. Also the role of certificates and of the shared tokens.
    #[default]
    Admin,
    /// Edits concerts and draws.
    Programme,
    /// Refunds and exports.
    Finance,
    /// Issues tickets.
    BoxOffice,
}

impl OperatorRole {
    /// The roles of a route that every operator may use.
    pub const ALL: &[Self] = &[Self::Programme, Self::Finance, Self::BoxOffice];

    /// Prepares a definition for an answer. Codes are worth money, so only those who edit concerts
    /// get them. A series stays without its secret, because `verify` needs its limit.
    pub fn hide_codes(self, definition: &mut ConcertDefinition) {
        if !matches!(self, Self::Admin | Self::Programme) {
            definition.codes.clear();
            // The digest of a removed code would confirm a guess.
            let limits = definition.tiers.iter_mut().filter(|tier| tier.is_code_limit());
            limits.for_each(|tier| tier.title.clear());
            definition.personal_codes.iter_mut().for_each(|series| series.secret.clear());
        }
    }
}

/// The name in the configuration.
impl fmt::Display for OperatorRole {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Admin => "admin",
            Self::Programme => "programme",
            Self::Finance => "finance",
            Self::BoxOffice => "box_office",
        })
    }
}

/// The roles of a member, or the one of a token. A list of names in JSON.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Vec<OperatorRole>", into = "Vec<OperatorRole>")]
pub struct RoleSet(u8);

impl RoleSet {
    /// Whether it has this very role. See [`RouteRoles::check`] for what it allows.
    pub fn contains(self, role: OperatorRole) -> bool {
        self.0 & Self::from(role).0 != 0
    }

    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub fn iter(self) -> impl Iterator<Item = OperatorRole> {
        let roles = [OperatorRole::Admin].into_iter().chain(OperatorRole::ALL.iter().copied());
        roles.filter(move |role| self.contains(*role))
    }

    /// Whether it may edit concerts, and so see their codes and drafts.
    pub fn edits_concerts(self) -> bool {
        self.contains(OperatorRole::Admin) || self.contains(OperatorRole::Programme)
    }

    /// See [`OperatorRole::hide_codes`].
    pub fn hide_codes(self, definition: &mut ConcertDefinition) {
        if !self.edits_concerts() {
            OperatorRole::Finance.hide_codes(definition);
        }
    }
}

impl From<OperatorRole> for RoleSet {
    fn from(role: OperatorRole) -> Self {
        Self(1 << role as u8)
    }
}

impl FromIterator<OperatorRole> for RoleSet {
    fn from_iter<I: IntoIterator<Item = OperatorRole>>(roles: I) -> Self {
        Self(roles.into_iter().fold(0, |bits, role| bits | Self::from(role).0))
    }
}

impl From<Vec<OperatorRole>> for RoleSet {
    fn from(roles: Vec<OperatorRole>) -> Self {
        Self::from_iter(roles)
    }
}

impl From<RoleSet> for Vec<OperatorRole> {
    fn from(roles: RoleSet) -> Self {
        roles.iter().collect()
    }
}

/// Such as `finance and box_office`.
impl fmt::Display for RoleSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Vec::from_iter(self.iter().map(|role| role.to_string())).join(" and "))
    }
}

/// The routes of a server, such as `GET /v1/concerts/{concert}`, each with the roles that may use
/// it besides `admin`.
#[derive(Debug)]
pub struct RouteRoles(pub &'static [(&'static str, &'static [OperatorRole])]);

/// A request that the operator's role does not allow.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
#[error(
    "this needs the role {}admin, and {holder} {roles}",
    .allowed.iter().map(|role| format!("{role} or ")).collect::<String>()
)]
pub struct RoleRefused {
    holder: &'static str,
    roles: RoleSet,
    allowed: &'static [OperatorRole],
}

impl RouteRoles {
    /// Refuses a role that may not use a route. `path` is the pattern that the router has matched.
    pub fn check(&self, role: OperatorRole, method: &str, path: &str) -> Result<(), RoleRefused> {
        let checked = self.check_set(role.into(), method, path);
        checked.map_err(|refused| RoleRefused { holder: "your token has the role", ..refused })
    }

    /// Refuses a person none of whose roles may use a route.
    pub fn check_set(&self, roles: RoleSet, method: &str, path: &str) -> Result<(), RoleRefused> {
        if roles.contains(OperatorRole::Admin) {
            return Ok(());
        }
        // Routers answer HEAD with the handler of GET.
        let route = (if method == "HEAD" { "GET" } else { method }, path);
        let row = self.0.iter().find(|(known, _)| known.split_once(' ') == Some(route));
        let allowed = row.map(|(_, roles)| *roles).unwrap_or_default();
        if allowed.iter().any(|role| roles.contains(*role)) {
            return Ok(());
        }
        Err(RoleRefused { holder: "you have only", roles, allowed })
    }
}

#[cfg(test)]
mod tests {
    use super::OperatorRole::{Admin, BoxOffice, Finance, Programme};
    use super::*;

    #[test]
    fn a_role_without_codes_gets_no_digest_of_a_removed_code() {
        let definition = serde_json::json!({"title": "T", "sale_opens_at": "2031-03-01T10:00:00Z",
            "tiers": [{"tier": "code-limit.1", "title": "removed code 0a", "total": 2,
                "price": {"amount": 0, "currency": "EUR"}}]});
        for (role, title) in [(Programme, "removed code 0a"), (Finance, "")] {
            let mut shown: ConcertDefinition = serde_json::from_value(definition.clone()).unwrap();
            role.hide_codes(&mut shown);
            assert_eq!(shown.tiers[0].title, title);
        }
    }

    #[test]
    fn a_set_of_roles_allows_what_any_of_them_allows() {
        let table = RouteRoles(&[("GET /a", &[Finance]), ("GET /b", &[Programme])]);
        let roles: RoleSet = serde_json::from_str(r#"["box_office","finance","finance"]"#).unwrap();
        assert_eq!(serde_json::to_string(&roles).unwrap(), r#"["finance","box_office"]"#);
        assert_eq!(table.check_set(roles, "GET", "/a"), Ok(()));
        assert_eq!(
            table.check_set(roles, "GET", "/b").unwrap_err().to_string(),
            "this needs the role programme or admin, and you have only finance and box_office"
        );
        assert!(table.check_set(RoleSet::default(), "GET", "/a").is_err());
    }

    #[test]
    fn a_refusal_names_the_roles_of_the_row_and_without_a_row_only_admin() {
        let table = RouteRoles(&[("GET /orders", &[Finance, BoxOffice])]);
        for (role, method, path, needed) in [
            (Finance, "GET", "/orders", None),
            (BoxOffice, "HEAD", "/orders", None),
            (Admin, "POST", "/other", None),
            (Programme, "GET", "/orders", Some("finance or box_office or admin")),
            (Finance, "POST", "/orders", Some("admin")),
            (Finance, "GET", "/orders/", Some("admin")),
        ] {
            let said = table.check(role, method, path).err().map(|error| error.to_string());
            let expected = needed.map(|needed| {
                format!("this needs the role {needed}, and your token has the role {role}")
            });
            assert_eq!(said, expected, "{method} {path}");
        }
    }
}
