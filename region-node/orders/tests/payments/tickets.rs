//! Tests of tickets: their owner can read them, and the door staff can check them.

use super::payment_region::{ID_TEXT, PaymentRegion};
use common::reloaded::Reloaded;
use orders::tickets::{TicketError, TicketService};
use region_api::wire::ticket::{TicketCheckAnswer, TicketRefusal, TicketStatus};
use region_api::{
    KeyPurpose, KeyRing, MasterKeys, PrivateKey, RegionName, ReservationId, TicketCode, UserHash,
};
use std::assert_matches;
use std::sync::Arc;
use store::db::DbError;
use store::node_keys::NodeKeys;
use uuid::Uuid;

fn tickets(region: &PaymentRegion) -> (TicketService, Arc<KeyRing>, PrivateKey) {
    let east = RegionName::new("east").unwrap();
    let mut master = MasterKeys::new(&rand::random()).unwrap();
    master.add_region(&east);
    let ring = Arc::new(master.rings().remove(&east).unwrap());
    let signer = ring.private_key(KeyPurpose::Ticket).clone();
    let keys = Reloaded::fixed(NodeKeys::new(KeyRing::clone(&ring)));
    (TicketService::new(region.db.clone(), east, keys), ring, signer)
}

fn owned_by(user: Uuid) -> impl Fn(UserHash) -> bool {
    move |hash| hash == UserHash::from_uuid(user)
}

/// Sells two tickets and returns the entry, the id of the first ticket and the payment intent.
async fn buy(region: &PaymentRegion, user: Uuid) -> (region_api::Entry, Uuid, String) {
    let entry = region.hold_for(user, 2, 600_000.0).await;
    let started = region.start_payment(entry).await;
    region.pay(&started, "pm_card_visa").await;
    region.wait_for_state(entry, "sold").await;
    let row =
        region.sql.query_one("SELECT ticket_id FROM ticket WHERE number = 1", &[]).await.unwrap();
    (entry, row.get(0), started.intent)
}

#[tokio::test]
async fn an_owner_gets_a_ticket_with_a_valid_code() {
    let region = PaymentRegion::new(2).await;
    let (tickets, ring, signer) = tickets(&region);
    let user = Uuid::new_v4();
    let (entry, ticket, _) = buy(&region, user).await;
    let shown = tickets.get(ticket, owned_by(user)).await.unwrap();
    assert_eq!(
        (shown.status, shown.tier.as_str(), shown.concert.as_str()),
        (TicketStatus::Valid, "A", "demo")
    );
    assert_eq!(shown.reservation, ID_TEXT, "the ticket has the buyer's reservation id");
    // Reservations of earlier versions have no stored id, so the ticket gets a new id of the same
    // entry.
    region.sql.execute("UPDATE reservation SET signed_id = NULL", &[]).await.unwrap();
    let anew = tickets.get(ticket, owned_by(user)).await.unwrap().reservation;
    let id = ReservationId::parse(&anew, &ring).unwrap();
    assert_eq!((id.entry, id.user, id.quantity), (entry, UserHash::from_uuid(user), 2));
    let code = TicketCode::verify(&shown.code, &[signer.public_key()]).unwrap();
    assert_eq!((code.ticket, code.holder), (ticket, user.into_bytes()));
    assert!(tickets.svg(ticket, owned_by(user)).await.unwrap().contains("<svg"));
    let other = || owned_by(Uuid::new_v4());
    assert!(matches!(tickets.get(ticket, other()).await, Err(TicketError::NotOwner)));
    assert!(matches!(tickets.svg(ticket, other()).await, Err(TicketError::NotOwner)));
    assert!(matches!(tickets.get(Uuid::new_v4(), other()).await, Err(TicketError::NotFound)));
}

async fn check(tickets: &TicketService, code: &str) -> Result<TicketCheckAnswer, DbError> {
    tickets.check(tickets.verify_code(code).unwrap(), None).await
}

#[tokio::test]
async fn simultaneous_checks_of_a_ticket_count_one_first_use() {
    let region = PaymentRegion::new(2).await;
    let (tickets, _, _) = tickets(&region);
    let user = Uuid::new_v4();
    let (_, ticket, _) = buy(&region, user).await;
    let code = tickets.get(ticket, owned_by(user)).await.unwrap().code;
    let answers = futures::future::join_all((0..32).map(|_| check(&tickets, &code))).await;
    let answers: Vec<_> = answers.into_iter().map(Result::unwrap).collect();
    assert!(
        answers
            .iter()
            .all(|answer| answer.valid && answer.first_used_at == answers[0].first_used_at)
    );
    assert_eq!(answers.iter().filter(|answer| answer.first_use).count(), 1);
    let shown = tickets.get(ticket, owned_by(user)).await.unwrap();
    assert_eq!(shown.status, TicketStatus::Used);
    assert_eq!(region.query_number("SELECT count(*) FROM ticket WHERE status = 'used'").await, 1);
}

#[tokio::test]
async fn void_forged_and_unknown_tickets_are_refused() {
    let region = PaymentRegion::new(2).await;
    let (tickets, _, signer) = tickets(&region);
    let user = Uuid::new_v4();
    let (entry, ticket, intent) = buy(&region, user).await;
    let code = tickets.get(ticket, owned_by(user)).await.unwrap().code;
    region.provider_action(&intent, "refund").await;
    region.wait_for_state(entry, "refunded").await;
    let answer = check(&tickets, &code).await.unwrap();
    assert_eq!(
        (answer.valid, answer.first_use, answer.reason),
        (false, false, Some(TicketRefusal::Void))
    );
    let ended =
        orders::tickets::sql::tickets::list_ended(&region.db, region.concert_id).await.unwrap();
    assert_eq!(ended.void.len(), 2, "both tickets of the order");
    assert!(ended.void.contains(&ticket) && ended.used.is_empty());
    let mut contents = TicketCode::verify(&code, &[signer.public_key()]).unwrap();
    let forged = contents.sign(&PrivateKey::from_seed(&[8; 32]));
    assert!(tickets.verify_code(&forged).is_none());
    contents.ticket = Uuid::new_v4();
    let unknown = check(&tickets, &contents.sign(&signer)).await.unwrap();
    assert_eq!((unknown.valid, unknown.reason), (false, Some(TicketRefusal::Unknown)));
    assert_eq!(
        region.query_number("SELECT count(*) FROM ticket WHERE used_at IS NOT NULL").await,
        0
    );
}

#[tokio::test]
async fn a_damaged_ticket_does_not_fail_the_others_of_its_batch() {
    let region = PaymentRegion::new(2).await;
    buy(&region, Uuid::new_v4()).await;
    let damage = "ALTER TABLE ticket DROP CONSTRAINT ticket_status_check;
                  UPDATE ticket SET status = CASE number WHEN 1 THEN 'odd' ELSE 'void' END";
    region.sql.batch_execute(damage).await.unwrap();

    let select = "SELECT array_agg(ticket_id ORDER BY number) FROM ticket";
    let tickets: Vec<Uuid> = region.sql.query_one(select, &[]).await.unwrap().get(0);
    let found = orders::tickets::sql::tickets::load_each(&region.db, &tickets).await.unwrap();
    assert_matches!(found[..], [Err(_), Ok(Some(_))]);
}
