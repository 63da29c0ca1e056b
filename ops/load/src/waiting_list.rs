//! The waiting list of a crowd: how long its buyers stay, and how far they have come.

use anyhow::{Context as _, Result, ensure};
use parking_lot::Mutex;
use serde::Serialize;
use std::time::Duration;

pub(crate) struct CrowdList {
    /// How long a confirmed buyer waits for an offer.
    pub(crate) stay: Duration,
    /// Base URL of the viewer that gets the buyers' mails.
    pub(crate) mail_viewer: String,
    pub(crate) tally: Mutex<ListTally>,
}

/// Buyers on the waiting list.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct ListTally {
    /// Those whose entry was accepted.
    pub entered: u64,
    /// Those who got their mail, and used its link.
    pub confirmed: u64,
    /// Those who saw an offer.
    pub offered: u64,
}

impl CrowdList {
    pub(crate) fn new(stay: Duration, mail_viewer: Option<&str>, has_list: bool) -> Result<Self> {
        ensure!(has_list, "--waiting-list: the concert has no waiting list");
        let mail_viewer = mail_viewer.context(
            "--waiting-list needs the mail viewer of a local cluster: a real mail server would \
             get mails to invented addresses",
        )?;
        Ok(Self { stay, mail_viewer: mail_viewer.to_owned(), tally: Mutex::default() })
    }
}
