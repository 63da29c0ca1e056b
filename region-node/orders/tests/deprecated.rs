//! The functions that only programs written against earlier releases call.

use orders::payments::refunds::sql::{disputes, refunds, waiting_buyers, written_off};
use orders::provider::stripe::StripeClient;
use orders::tickets::sql::{ticket_copies, tickets};
use store::payment_pace::{self, PaymentPace};

/// Compiles only if each path exists, and passes the lints only if each is deprecated.
macro_rules! expect_deprecated {
    ($($function:path,)+) => {$(
        #[expect(deprecated)]
        let _ = $function;
    )+};
}

#[test]
fn deprecated_functions_keep_their_released_paths() {
    expect_deprecated!(
        disputes::drop_refund,
        disputes::postpone_refund,
        refunds::complete_refund,
        waiting_buyers::is_on_waitlist,
        written_off::refund_unsent,
        StripeClient::has_lost_dispute,
        ticket_copies::check_in,
        ticket_copies::check_in_scan,
        ticket_copies::follow_payment,
        tickets::check_in,
        tickets::check_in_scan,
        payment_pace::sql::count_follow_ups,
        PaymentPace::set_own_limit,
    );
}
