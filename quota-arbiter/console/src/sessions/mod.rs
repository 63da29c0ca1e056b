//! Who uses the console. The port decides: members log in with a passkey at the console's own
//! address, and operators with a token at `operator_listen`. Neither session counts at the other.
//!
//! After that, the browser sends a random secret in a cookie. The cookie is `SameSite=Strict`, and
//! forms must also come from a page of this very origin, because the shop may be the same site.

mod form;
mod login;
mod passkey_routes;
mod session;

pub(crate) use form::{ConsoleForm, UploadedFile};
pub(crate) use login::{check_session, log_in, log_out, show_login};
pub(crate) use passkey_routes::{
    accept_invitation, give_passkey_options, read_new_passkey, show_invitation,
};
pub(crate) use session::{ConsoleOperator, ConsoleSession, SessionProof, find_session};
