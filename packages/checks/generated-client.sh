#!/bin/sh
# Generates a client from /openapi.json of the program $1, and buys a ticket with it like a phone app.
# Needs Python and the addresses of a local cluster. All servers listen on loopback.
set -eu
program=$1
folder=$(mktemp -d)
shop=http://127.0.11.1:8080 sandbox=http://127.0.41.1:8090
export BOXOFFICE_HOME="$folder/home" BOXOFFICE_NODE_PAYMENTS__PUBLISHABLE_KEY=pk_test_app

finish() {
    "$program" down --wipe >/dev/null
    rm -rf "$folder"
}
trap finish EXIT
trap 'exit 1' HUP INT TERM

python3 -m venv "$folder/python"
PATH="$folder/python/bin:$PATH"
pip -q install openapi-python-client==0.29.1
"$program" up --standalone --no-demo >/dev/null
"$program" concert create app --tier A=10@25.00EUR \
    --starts "$(date -u -d '30 days' +%Y-%m-%dT20:00Z)" >/dev/null

export no_proxy='*'
openapi-python-client generate --url $shop/openapi.json --meta none --fail-on-warning \
    --output-path "$folder/shop"
PYTHONPATH=$folder python - $shop $sandbox <<'END'
import importlib, pkgutil, sys, time, uuid
import httpx
from shop import AuthenticatedClient, Client, models
from shop.api import default as api

shop, sandbox = sys.argv[1:]
for module in pkgutil.iter_modules(api.__path__):
    importlib.import_module(f"{api.__name__}.{module.name}")


def call(operation, client, *path, **request):
    answer = operation.sync_detailed(*path, client=client, **request)
    assert answer.status_code < 300, answer.content
    return answer.parsed


def wait_for(status):
    for _ in range(20):
        reservation = call(api.handle_poll_routed, app, joined.reservation)
        if reservation.status == status:
            return reservation
        time.sleep(reservation.poll_after_ms / 1000)
    sys.exit(f"the reservation is not {status}: {reservation}")


guest = Client(shop, headers={"Origin": shop})
first = call(api.create_session, guest)
app = AuthenticatedClient(shop, first.session)
tier = call(api.get_concert, app, "app").tiers[0].tier
join = models.JoinRequest(request_id=uuid.uuid4(), quantity=1, tiers=[tier])
joined = call(api.handle_join_routed, app, "app", body=join)
contact = models.Contact(name="Ann", email="ann@example.org")
call(api.put_contact, app, joined.reservation, body=contact)

# After a sleep the token gives a new session, and after a long one the recovery cookie.
assert call(api.create_session, app).user_id == first.user_id
guest.get_httpx_client().cookies.delete("boxoffice_session")
app = AuthenticatedClient(shop, call(api.create_session, guest).session)
assert call(api.handle_join_routed, app, "app", body=join).reservation == joined.reservation
wait_for("held")

payment = call(api.start_payment, app, joined.reservation)
assert payment.publishable_key == "pk_test_app" and payment.seller_name, payment
form = {"client_secret": payment.client_secret, "payment_method": "pm_card_visa"}
httpx.post(f"{sandbox}/v1/payment_intents/{payment.intent}/confirm", data=form).raise_for_status()
ticket = call(api.get_ticket, app, str(wait_for("sold").tickets[0]))
assert ticket.code and call(api.get_buyer_overview, app).tickets == [ticket]
print(f"bought the ticket {ticket.ticket}")
END
