"""Serves oidc-provider-mock on a free port of an address, prints the port, and ends with its input.

The package ignores PKCE, so Authlib's function checks it here. Its pages would load a style sheet
from the internet, so they get an empty frame.
"""

import sys
import threading
from urllib.parse import parse_qs, urlparse

import jinja2
import oidc_provider_mock
from authlib.oauth2.rfc7636 import create_s256_code_challenge
from flask import request
from werkzeug.serving import make_server

app = oidc_provider_mock.app(require_client_registration=True, require_nonce=True)
frame = jinja2.DictLoader({"_base.html": "<!doctype html>{% block content %}{% endblock %}"})
app.jinja_env.loader = jinja2.ChoiceLoader([frame, app.jinja_env.loader])
challenges = {}


@app.after_request
def store_challenge(response):
    for code in parse_qs(urlparse(response.location or "").query).get("code", []):
        challenges[code] = request.args["code_challenge_method"], request.args["code_challenge"]
    return response


@app.before_request
def check_verifier():
    if request.path == "/oauth2/token":
        challenge = create_s256_code_challenge(request.form["code_verifier"])
        if challenges.get(request.form["code"]) != ("S256", challenge):
            return {"error": "invalid_grant"}, 400
    return None


server = make_server(sys.argv[1], 0, app, threaded=True)
threading.Thread(target=server.serve_forever, daemon=True).start()
print(server.port, flush=True)
sys.stdin.read()
