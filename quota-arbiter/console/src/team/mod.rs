//! The pages on which admins manage the team, and members their own passkeys.

pub(crate) mod passkeys_page;
pub(crate) mod team_page;
