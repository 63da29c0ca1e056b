//! Every command of ours that a finding of `status`, the console or `doctor` advises.
//!
//! A cluster test runs each of [`ALL`], and a house rule keeps other commands out of the findings.
//! Words in capitals are for the operator to fill in.

macro_rules! commands {
    ($($name:ident = $line:literal;)*) => {
        $(pub const $name: &str = $line;)*
        /// In an order in which they can run on one cluster.
        pub const ALL: &[&str] = &[$($name),*];
    };
}

commands! {
    STATUS = "cargo ops status";
    DOCTOR = "cargo ops doctor --no-purchase";
    ARBITER_STATUS = "cargo ops arbiter status";
    ARBITER_ADD = "cargo ops arbiter add --help";
    INIT = "cargo ops init FILE";
    PLAN = "cargo ops plan --help";
    LOAD = "cargo ops load --concert rehearsal --users BUYERS";
    VERIFY = "cargo ops verify";
    BACKUP_CREATE = "cargo ops backup create FOLDER --recipients FILE";
    BACKUP_DAILY = "cargo ops backup daily";
    BACKUP_CONFIRM_KEY = "cargo ops backup confirm-key < COPY";
    CERTIFICATE_RENEW = "cargo ops certificate renew";
    CONCERT_CREATE = "cargo ops concert create --help";
    CONCERT_CHANGE = "cargo ops concert change --help";
    HUMAN_CHECK_ON = "cargo ops concert change NAME --human-check";
    HUMAN_CHECK_OFF = "cargo ops concert change NAME --human-check=false";
    CONCERT_PAUSE = "cargo ops concert pause NAME";
    CONCERT_RESUME = "cargo ops concert resume NAME";
    QUOTA_SHOW = "cargo ops quota show NAME";
    QUOTA_THAW = "cargo ops quota thaw NAME";
    QUOTA_TOTAL = "cargo ops quota total --help";
    SEATS_MOVE = "cargo ops seats move --help";
    DRAW_SHOW = "cargo ops draw show NAME";
    DRAW_BEACON = "cargo ops draw beacon --help";
    DRAW_SKIP = "cargo ops draw skip --help";
    CONCERT_CANCEL = "cargo ops concert cancel NAME";
    REFUND_LIST = "cargo ops refund list --failed";
    MAIL_LIST = "cargo ops mail list";
    REGION_ADD = "cargo ops region add NAME";
    REGION_RESUME = "cargo ops region resume NAME";
    REGION_SERVERS = "cargo ops region servers NAME";
    REGION_ACCEPT_BOOKS = "cargo ops region accept-books NAME --reason TEXT";
    REGION_CONTINUE = "cargo ops region continue NAME --fenced HOW";
    ARBITERS_RESTORE = "quota-arbiter --config FILE restore --from BACKUP --regions \
                        ALL,REGIONS,EVER,REGISTERED";
    CHANNEL_CONFIRM = "cargo ops channel confirm NAME";
}

/// The command for one concert, draw, region or channel.
pub fn about(command: &str, name: impl std::fmt::Display) -> String {
    command.replace("NAME", &name.to_string())
}

/// The same if there is one name. With several, the operator chooses.
pub fn about_any(command: &str, names: impl IntoIterator<Item: std::fmt::Display>) -> String {
    let mut names = names.into_iter();
    match (names.next(), names.next()) {
        (Some(only), None) => about(command, only),
        _ => command.to_owned(),
    }
}
