//! `cargo ops bench tour` at a tiny scale. The bench checks the books and each step of the day
//! after. Times are left to the command, because other tests share the machine.

#[tokio::test(flavor = "multi_thread")]
async fn a_tiny_tour_is_sold_through_a_cut_and_a_kill_and_then_settled() {
    let flags = "--scale 1/5000 --hold 8s --cut 3s";
    let results = lab::bench::tour::run_with_flags(flags).await.unwrap();

    let value = |name: &str| results.iter().find(|result| result.name == name).unwrap().value;
    assert_eq!(value("seats"), 480.0);
    // A few holders also give their code to a friend.
    assert!(value("people") >= 600.0);
    for name in ["sold", "refused without a code", "waiting lists", "mails"] {
        assert!(value(name) > 0.0, "{name}");
    }
}
