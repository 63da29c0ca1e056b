//! The steps of one buyer, and the requests that the pages and their scripts cause in each.

use super::client::{BrowserClient, VisitCounts, read_text};
use super::html::{find_assets, find_steppers, find_tag};
use super::request::{BrowserRequest, RequestCause};
use super::waiting::{ProgressRead, WaitingScript};
use crate::opening::TICKETS_PER_GUEST;
use anyhow::{Context as _, Result, ensure};
use bytes::Bytes;
use region_api::wire::QueueProgress;
use std::time::Duration;

/// A part of a buyer's time in the shop.
#[derive(Debug, Clone, Copy)]
pub enum VisitStep {
    /// Loads the concert's page with its files, and touches the form.
    Arrive,
    /// Sends the form, and ends on the page of the reservation.
    Join,
    /// Stays on that page for this unshortened time.
    Wait(Duration),
    /// Closes the connection.
    Leave,
}

/// The values that all browsers of a crowd share.
#[derive(Clone)]
pub(super) struct BrowserSettings {
    pub(super) concert: String,
    pub(super) tier: String,
    pub(super) speed: u32,
    pub(super) random: fn() -> f64,
}

pub(super) struct SimulatedBrowser {
    client: BrowserClient,
    /// Paths of the assets that were loaded. They never expire.
    cached: Vec<String>,
    form: Option<BrowserRequest>,
    script: Option<WaitingScript>,
}

impl SimulatedBrowser {
    pub(super) fn new(client: BrowserClient) -> Self {
        Self { client, cached: Vec::new(), form: None, script: None }
    }

    pub(super) async fn take_steps(
        &mut self,
        steps: &[VisitStep],
        settings: &BrowserSettings,
    ) -> Result<VisitCounts> {
        for step in steps {
            match *step {
                VisitStep::Arrive => self.arrive(settings).await?,
                VisitStep::Join => self.join(settings).await?,
                VisitStep::Wait(time) => self.wait(time, settings.speed).await?,
                VisitStep::Leave => self.client.disconnect().await,
            }
        }
        Ok(std::mem::take(&mut self.client.counts))
    }

    async fn arrive(&mut self, settings: &BrowserSettings) -> Result<()> {
        let path = format!("/concerts/{}", settings.concert);
        let html =
            self.client.load_page(BrowserRequest::get(RequestCause::Navigation, path)).await?;
        self.load_assets(find_assets(&html)).await?;

        let form = find_tag(&html, "form", "action").context("the concert's page has no form")?;
        let mut fields = format!("first={}&quantity={TICKETS_PER_GUEST}", settings.tier);
        let chosen = format!("n.{}.full", settings.tier);
        for name in find_steppers(&html) {
            let count = if name == chosen { TICKETS_PER_GUEST } else { 0 };
            fields.push_str(&format!("&{name}={count}"));
        }
        if form.get("data-opens").is_some() {
            fields.push_str("&early=true");
            self.client
                .send(&BrowserRequest::get(RequestCause::DataFetch, "/clock".into()))
                .await?;
        }
        if form.get("data-session").is_some() {
            let session =
                BrowserRequest::post(RequestCause::DataFetch, "/v1/session".into(), Bytes::new());
            self.client.send(&session).await?;
        }

        let has_script = form.get("data-join").is_some();
        let cause = if has_script { RequestCause::PageFetch } else { RequestCause::Navigation };
        let action = form.path("action").context("the form leads to another server")?;
        self.form = Some(BrowserRequest::post(cause, action, fields.into()));
        Ok(())
    }

    async fn join(&mut self, settings: &BrowserSettings) -> Result<()> {
        let form = self.form.take().context("a buyer must arrive before the join")?;
        let is_navigation = form.cause == RequestCause::Navigation;
        let html = self.client.load_page(form).await?;
        let path = &self.client.page_path;
        ensure!(path.starts_with("/r/"), "the form led to {path}, not to a reservation");
        if is_navigation {
            self.load_assets(find_assets(&html)).await?;
        }

        let mut script = WaitingScript::new(settings.random);
        script.show_page(&html)?;
        if !is_navigation && !self.client.has_cache {
            script.expect_no_cache();
        }
        self.script = Some(script);
        Ok(())
    }

    async fn wait(&mut self, mut left: Duration, speed: u32) -> Result<()> {
        let mut script = self.script.take().context("a buyer must join before the wait")?;
        loop {
            let pause = script.next_pause().context("a reservation has ended during the wait")?;
            self.client.pause(pause.min(left), speed).await;
            script.advance(pause.min(left));
            if pause > left {
                self.script = Some(script);
                return Ok(());
            }
            left -= pause;
            self.poll(&mut script).await?;
        }
    }

    async fn poll(&mut self, script: &mut WaitingScript) -> Result<()> {
        if let Some(path) = script.progress_path() {
            let read = self.read_progress(path).await?;
            if !script.apply_progress(&read) {
                return Ok(());
            }
        }

        self.client.counts.own_polls += 1;
        let request = BrowserRequest::get(RequestCause::PageFetch, self.client.page_path.clone());
        let html = self.client.load_page(request).await?;
        script.show_page(&html)
    }

    async fn read_progress(&mut self, path: String) -> Result<ProgressRead> {
        self.client.counts.shared_polls += 1;
        let answer = self.client.send(&BrowserRequest::get(RequestCause::DataFetch, path)).await?;
        let is_from_cache =
            answer.headers().contains_key("age") || answer.headers().contains_key("cache-status");
        let progress: QueueProgress =
            serde_json::from_str(&read_text(answer)?).context("reading the progress document")?;
        Ok(ProgressRead::new(progress, is_from_cache))
    }

    /// Loads the files that are not in the cache: style sheets and scripts at once, then pictures.
    async fn load_assets(&mut self, assets: Vec<BrowserRequest>) -> Result<()> {
        let (mut first, mut pictures) = (Vec::new(), Vec::new());
        for asset in assets {
            if !self.cached.contains(&asset.path) {
                self.cached.push(asset.path.clone());
                let group =
                    if asset.cause == RequestCause::Image { &mut pictures } else { &mut first };
                group.push(asset);
            }
        }
        self.client.send_all(&first).await?;
        self.client.send_all(&pictures).await?;
        Ok(())
    }
}
