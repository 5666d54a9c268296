"""Log in over TLS with the settings that `gofka secure` wrote.

    GOFKA_SETTINGS=secrets/client-python.json python secured.py

Every client also accepts these options for mutual TLS, OAuth and delegation tokens:

    security_protocol="SSL", ssl_cafile="authority.pem", ssl_certfile="ann.pem", ssl_keyfile="ann.pem"
    sasl_mechanism="OAUTHBEARER", sasl_oauth_token_provider=lambda: token
    sasl_mechanism="SCRAM-SHA-256", sasl_plain_username=token_id, sasl_plain_password=hmac, sasl_delegation_token=True
"""

import json
import os
from pathlib import Path

from gofka import Admin, Producer

settings = {"bootstrap_servers": os.environ.get("GOFKA_BOOTSTRAP", "localhost:9092")}
if "GOFKA_SETTINGS" in os.environ:
    settings.update(json.loads(Path(os.environ["GOFKA_SETTINGS"]).read_text()))

with Producer(**settings) as producer:
    metadata = producer.send("example-secured", b"hello over TLS").get(timeout=30)
    print(f"sent to {metadata.topic}-{metadata.partition} at {metadata.offset}")

with Admin(**settings) as admin:
    for user in admin.describe_user_scram_credentials():
        print(f"{user} can log in")
