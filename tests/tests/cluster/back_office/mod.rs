//! The back office of three regions, in the console and with commands. All subjects share one
//! cluster. Each uses its own concerts and addresses, and leaves all servers running.

mod code_series;
mod daily_tasks;
mod door;
mod drafts;
mod messages;
mod money;
mod office;
mod orders;
mod pictures;
mod relay;
mod scripted_leader;
mod shop;
mod team;
mod waiting_list;

use crate::last_seats;
use crate::support::verify_books;
use futures::FutureExt as _;
use futures::future::LocalBoxFuture;
use office::Office;
use std::panic::AssertUnwindSafe;
use std::time::{Duration, Instant};

type SubjectSteps = fn(&mut Office) -> LocalBoxFuture<'_, ()>;

const SUBJECTS: &[(&str, SubjectSteps)] = &[
    // First, because it measures the arbiters' backup, which grows with every sale.
    ("pictures", |office| Box::pin(pictures::run(office))),
    ("last seats", |office| Box::pin(last_seats::run(&office.cluster))),
    ("drafts", |office| Box::pin(drafts::run(office))),
    ("code series", |office| Box::pin(code_series::run(office))),
    ("door", |office| Box::pin(door::run(office))),
    ("money", |office| Box::pin(money::run(office))),
    ("messages", |office| Box::pin(messages::run(office))),
    ("orders", |office| Box::pin(orders::run(office))),
    ("daily tasks", |office| Box::pin(daily_tasks::run(office))),
    ("waiting list", |office| Box::pin(waiting_list::run(office))),
    ("relay", |office| Box::pin(relay::run(office))),
    ("team", |office| Box::pin(team::run(office))),
    ("shop", |office| Box::pin(shop::run(office))),
];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn staff_sell_and_manage_the_concerts_of_three_regions() {
    let (mut office, mut failed) = (Office::start().await, Vec::new());
    for (subject, steps) in SUBJECTS {
        let begun = Instant::now();
        // A failure must not hide those of later subjects.
        if AssertUnwindSafe(steps(&mut office)).catch_unwind().await.is_err() {
            failed.push(subject);
        }
        eprintln!("{subject}: {:?}", begun.elapsed());
    }
    assert!(failed.is_empty(), "failed: {failed:?}");

    office.cluster.wait_until_settled(Duration::from_mins(1)).await.unwrap();
    verify_books(&office.cluster).await;

    drop(office);
    if test_size::small_or_full(false, true) {
        Box::pin(waiting_list::survive_a_cut_and_a_write_off(Office::start().await)).await;
    }
}
