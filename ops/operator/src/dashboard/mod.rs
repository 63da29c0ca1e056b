//! `ops dashboard`: the console's main screen in a terminal, for ssh. Only reads.
//!
//! One task asks the arbiters, and the main task draws, so the screen shows the age of its figures
//! and obeys keys while no arbiter answers. `screen` is pure; `terminal` owns the terminal.

#[cfg(test)]
mod sample_overview;
mod screen;
mod sections;
mod terminal;
#[cfg(test)]
mod tests;
mod text_line;

use crate::{CommandContext, output};
use anyhow::Result;
use arbiter_api::SalesOverview;
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use common::program_name::in_message;
use region_api::ConcertName;
use screen::{DashboardState, ScreenSize};
use std::io::IsTerminal as _;
use std::time::{Duration, Instant};
use terminal::FullScreen;
use tokio::sync::mpsc;

/// Between two questions to the arbiters. Regions report once a second.
const ASK_EVERY: Duration = Duration::from_secs(1);
/// Between two looks at the terminal's size and at the age of the figures.
const DRAW_EVERY: Duration = Duration::from_millis(250);
/// The screen of `--once`: high enough for all regions and alarms.
const PRINTED_SIZE: ScreenSize = ScreenSize { columns: 100, rows: 1_000 };

/// Arguments of `ops dashboard`.
#[derive(Debug, clap::Args)]
pub struct DashboardArgs {
    /// Only this concert [default: all that are on sale]
    #[arg(long)]
    concert: Option<ConcertName>,
    /// Print one screen without colours and exit, as in a pipe
    #[arg(long)]
    once: bool,
}

/// Shows the sale until the operator presses `q`. Only an error of the first question ends it.
pub async fn run(context: &CommandContext, args: DashboardArgs) -> Result<()> {
    let arbiters = ArbiterClient::of(&ClusterFile::read(&context.home)?)?;
    let query = args.concert.map(|concert| format!("?concert={concert}")).unwrap_or_default();
    let path = format!("/v1/overview{query}");
    let overview: SalesOverview = arbiters.get(&path).await?;
    if context.json {
        return output::json(&overview);
    }
    let state = DashboardState { overview, answer_age_ms: 0, problem: None };
    if args.once || !std::io::stdout().is_terminal() {
        screen::compose(&state, PRINTED_SIZE).iter().for_each(output::line);
        return Ok(());
    }
    let (sender, answers) = mpsc::channel(1);
    let arbiters = arbiters.with_patience(Duration::ZERO);
    tokio::spawn(async move {
        while sender.send(arbiters.get(&path).await).await.is_ok() {
            tokio::time::sleep(ASK_EVERY).await;
        }
    });
    show(state, answers).await
}

async fn show(
    mut state: DashboardState,
    mut answers: mpsc::Receiver<Result<SalesOverview>>,
) -> Result<()> {
    let quit = common::server::cancelled_by_signal()?;
    let by_key = quit.clone();
    let mut terminal = FullScreen::enter(move || by_key.cancel())?;
    let mut answered_at = Instant::now();
    loop {
        state.answer_age_ms = answered_at.elapsed().as_millis() as u64;
        terminal.draw(|size| screen::compose(&state, size))?;
        tokio::select! {
            () = quit.cancelled() => return Ok(()),
            () = tokio::time::sleep(DRAW_EVERY) => {}
            Some(answer) = answers.recv() => match answer {
                Ok(overview) => {
                    (state.overview, state.problem) = (overview, None);
                    answered_at = Instant::now();
                }
                Err(error) => state.problem = Some(in_message(format!("{error:#}"))),
            },
        }
    }
}
