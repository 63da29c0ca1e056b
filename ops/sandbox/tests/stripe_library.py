"""Drives the sandbox with Stripe's official library.

Arguments: base URL, API key, control token, webhook secret, file with the received webhooks.
"""

import json
import sys
import time
import urllib.parse
import urllib.request

import stripe

URL, KEY, CONTROL_TOKEN, WEBHOOK_SECRET, WEBHOOKS = sys.argv[1:]
client = stripe.StripeClient(KEY, base_addresses={"api": URL}, max_network_retries=0)
checkout = client.v1.checkout.sessions
METADATA = {"region": "east", "concert": "demo", "entry": "7"}


def new_session(key=None, **changes):
    params = {
        "mode": "payment",
        "success_url": f"{URL}/healthz?session={{CHECKOUT_SESSION_ID}}",
        "cancel_url": f"{URL}/healthz",
        "expires_at": int(time.time()) + 31 * 60,
        "payment_method_types": ["card"],
        "metadata": METADATA,
        "payment_intent_data": {"metadata": METADATA},
        "line_items": [
            {
                "quantity": 2,
                "price_data": {
                    "currency": "eur",
                    "unit_amount": 12000,
                    "product_data": {"name": "Front <seats>"},
                },
            }
        ],
    }
    options = {"idempotency_key": key} if key else {}
    return checkout.create({**params, **changes}, options)


def submit(url, **fields):
    """Sends a form as a browser does, follows redirects, and returns the last URL and page."""
    data = urllib.parse.urlencode(fields).encode() if fields else None
    with urllib.request.urlopen(url, data) as answer:
        return answer.geturl(), answer.read().decode()


def refused(call, expected):
    try:
        call()
    except stripe.InvalidRequestError as error:
        assert expected in str(error), error
    else:
        raise AssertionError(f"not refused: {expected}")


def test_sessions():
    expires_at = int(time.time()) + 40 * 60
    session = new_session("first", expires_at=expires_at)
    assert new_session("first", expires_at=expires_at).id == session.id
    assert (session.status, session.payment_status) == ("open", "unpaid"), session
    assert (session.amount_total, session.payment_intent) == (24000, None), session
    refused(lambda: new_session(expires_at=int(time.time()) + 60), "between 30 minutes")

    _, page = submit(session.url)
    assert "Pay €240.00" in page and "Front &#60;seats&#62;" in page, page
    _, page = submit(session.url, payment_method="pm_card_visa_chargeDeclined")
    assert "Your bank refused the payment" in page, page
    bank, page = submit(session.url, payment_method="pm_card_authenticationRequired")
    assert "Do you confirm this payment?" in page, page
    back, _ = submit(bank, answer="confirm")
    assert back == f"{URL}/healthz?session={session.id}", back

    session = checkout.retrieve(session.id, {"expand": ["payment_intent.latest_charge"]})
    assert (session.status, session.payment_status, session.url) == ("complete", "paid", None)
    intent = session.payment_intent
    assert intent.status == "succeeded" and intent.metadata.to_dict() == METADATA, intent
    assert intent.latest_charge.paid and not intent.latest_charge.refunded, intent
    refused(lambda: checkout.expire(session.id), 'Only Checkout Sessions with a status in ["open"]')
    refused(lambda: client.v1.payment_intents.cancel(intent.id), "Expire the Checkout Session")
    return intent


def test_expiry():
    session = new_session()
    assert checkout.expire(session.id).status == "expired"
    _, page = submit(session.url)
    assert "expired" in page and "You have not been charged" in page, page
    submit(session.url, payment_method="pm_card_visa")
    assert checkout.retrieve(session.id).payment_status == "unpaid"


def test_slow_bank():
    session = new_session()
    _, page = submit(session.url, payment_method="pm_card_processing")
    assert "Your bank is still working on it" in page, page
    intent = checkout.retrieve(session.id).payment_intent
    succeed = f"{URL}/control/payments/{intent}/succeed"
    headers = {"Authorization": f"Bearer {CONTROL_TOKEN}"}
    urllib.request.urlopen(urllib.request.Request(succeed, headers=headers, method="POST")).close()
    assert checkout.retrieve(session.id).status == "complete"


def test_lists(paid):
    sessions = [session.id for session in checkout.list({"limit": 2}).auto_paging_iter()]
    assert len(sessions) == len(set(sessions)) == 3, sessions
    newest = checkout.retrieve(sessions[0])
    assert newest.created >= checkout.retrieve(sessions[-1]).created
    found = checkout.list({"payment_intent": paid.id, "expand": ["data.payment_intent"]}).data
    assert [session.payment_intent.id for session in found] == [paid.id]
    intents = [intent.id for intent in client.v1.payment_intents.list({"limit": 1}).auto_paging_iter()]
    assert len(intents) == 2 and paid.id in intents, intents
    refund = client.v1.refunds.create({"payment_intent": paid.id})
    assert refund.amount == 24000
    refunds = client.v1.refunds.list({"payment_intent": paid.id})
    assert [found.id for found in refunds.auto_paging_iter()] == [refund.id]


def test_events():
    """Waits for the events of all calls above, and checks their signatures."""
    wanted = {
        "payment_intent.payment_failed": 1,
        "payment_intent.requires_action": 1,
        "payment_intent.processing": 1,
        "payment_intent.succeeded": 2,
        "checkout.session.completed": 2,
        "checkout.session.expired": 1,
        "charge.refunded": 1,
    }
    deadline = time.time() + 20
    while True:
        kinds = {}
        with open(WEBHOOKS) as received:
            for line in received:
                if not line.endswith("\n"):
                    continue
                webhook = json.loads(line)
                event = stripe.Webhook.construct_event(
                    webhook["body"], webhook["signature"], WEBHOOK_SECRET
                )
                assert event.data.object.metadata["region"] == "east", event
                kinds[event.type] = kinds.get(event.type, 0) + 1
        if kinds == wanted:
            return
        assert time.time() < deadline, kinds
        time.sleep(0.05)


def save_card(card, number=""):
    """Returns the setup intent of a new customer who has saved this card on the page."""
    customer = client.v1.customers.create({})
    session = checkout.create(
        {
            "mode": "setup",
            "customer": customer.id,
            "currency": "eur",
            "success_url": f"{URL}/healthz",
        }
    )
    assert (session.amount_total, session.payment_status) == (None, "no_payment_required")
    form = urllib.parse.urlencode({"card": card, "number": number}).encode()
    assert urllib.request.urlopen(session.url, form).url == f"{URL}/healthz"
    return client.v1.setup_intents.retrieve(session.setup_intent, {"expand": ["payment_method"]})


def new_charge(setup):
    card = {"customer": setup.customer, "payment_method": setup.payment_method.id}
    return client.v1.payment_intents.create({"amount": 500, "currency": "eur", **card})


def test_saved_cards():
    intents = client.v1.payment_intents
    first, second = save_card("good", "4242 4242 4242 4242"), save_card("good", "4242424242424242")
    cards = [setup.payment_method.card for setup in (first, second, save_card("good"))]
    assert cards[0].fingerprint == cards[1].fingerprint != cards[2].fingerprint
    intent = new_charge(first)
    assert intent.status == "requires_confirmation"
    assert intents.confirm(intent.id, {"off_session": True}).status == "succeeded"

    refusals = {"declined": "card_declined", "authentication": "authentication_required"}
    for card, code in refusals.items():
        intent = new_charge(save_card(card))
        try:
            intents.confirm(intent.id, {"off_session": True})
            raise AssertionError(f"{card} was charged")
        except stripe.CardError as refusal:
            assert (refusal.http_status, refusal.code) == (402, code)
        assert intents.retrieve(intent.id).status == "requires_payment_method"
        assert intents.cancel(intent.id).status == "canceled"

    assert client.v1.customers.delete(second.customer).deleted
    try:
        new_charge(second)
        raise AssertionError("a deleted customer can pay")
    except stripe.InvalidRequestError as refusal:
        assert refusal.code == "resource_missing"


def charge_of(session, **card):
    submit(session.url, payment_method="pm_card_visa", **card)
    session = checkout.retrieve(session.id, {"expand": ["payment_intent.latest_charge"]})
    return session.payment_intent.latest_charge


def test_payers():
    """Equal numbers have one fingerprint: on the page, without it, and as a saved card."""
    intents, number = client.v1.payment_intents, "4111111111111111"
    expand = {"expand": ["latest_charge"]}
    card = {"payment_method": "pm_card_visa", "number": number, "email": "b@example.org"}
    charges = [
        charge_of(new_session(customer_email="a@example.org"), number=number),
        intents.confirm(intents.create({"amount": 500, "currency": "eur"}).id, card | expand),
        intents.confirm(new_charge(save_card("good", number)).id, expand),
        charge_of(new_session()),
        charge_of(new_session()),
    ]
    charges[1:3] = [intent.latest_charge for intent in charges[1:3]]
    cards = [charge.payment_method_details.card for charge in charges]
    assert len({card.fingerprint for card in cards[:3]}) == 1 and cards[0].last4 == "1111", cards
    assert len({card.fingerprint for card in cards}) == 3, cards
    billing = [charge.billing_details for charge in charges]
    assert [it.email for it in billing[:3]] == ["a@example.org", "b@example.org", None], billing

    details = stripe.Charge.PaymentMethodDetails
    for part, kind in [
        (charges[0].payment_method_details, details),
        (cards[0], details.Card),
        (billing[0], stripe.Charge.BillingDetails),
    ]:
        assert isinstance(part, kind) and set(part.to_dict()) <= set(kind.__annotations__), part


paid = test_sessions()
test_expiry()
test_slow_bank()
test_lists(paid)
test_events()
test_saved_cards()
test_payers()
