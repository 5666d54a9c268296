"""SASL in the simulated world: mechanisms, wrong passwords, tokens and disconnects."""

import pytest

import gofka.errors as errors
from gofka._protocol.metadata import MetadataRequest
from gofka._protocol.sasl_authenticate import SaslAuthenticateRequest
from gofka._protocol.sasl_handshake import SaslHandshakeRequest
from world import Cluster, World


@pytest.fixture
def world():
    return World(3)


def sasl_client(world, **options):
    options = {
        "security_protocol": "SASL_PLAINTEXT",
        "sasl_mechanism": "PLAIN",
        "sasl_plain_username": "u",
        "sasl_plain_password": "p",
        **options,
    }
    return world.client(**options)


def test_logs_in_with_plain(world):
    cluster = Cluster(world)
    said = []
    handshake, authenticate = SaslHandshakeRequest.response, SaslAuthenticateRequest.response

    def shake(broker, request, version):
        said.append(request.mechanism)
        return handshake(0, ["PLAIN"])

    def log_in(broker, request, version):
        said.append(bytes(request.auth_bytes))
        return authenticate(0, None, b"", 4_000)

    cluster.overrides = {"SaslHandshake": shake, "SaslAuthenticate": log_in}
    client = sasl_client(world)
    world.run(client.cluster.refresh())
    assert said == ["PLAIN", b"\0u\0p"]
    world.run(client.ask(1, MetadataRequest([])))
    before = world.connects
    world.run(world.engine.sleep(5))
    world.run(client.ask(1, MetadataRequest([])))
    assert world.connects > before, "a session is replaced before it expires"


def test_wrong_password_fails_immediately(world):
    cluster = Cluster(world)
    cluster.overrides = {
        "SaslHandshake": lambda *_: SaslHandshakeRequest.response(0, ["PLAIN"]),
        "SaslAuthenticate": lambda *_: SaslAuthenticateRequest.response(58, "wrong password"),
    }
    client = sasl_client(world)
    with pytest.raises(errors.SaslAuthenticationFailedError, match="wrong password") as caught:
        world.run(client.ask_any(MetadataRequest([])))
    assert caught.value.fatal and world.engine.now < 1


def test_disabled_mechanism_error_lists_the_enabled_ones(world):
    cluster = Cluster(world)
    cluster.overrides = {
        "SaslHandshake": lambda *_: SaslHandshakeRequest.response(33, ["SCRAM-SHA-512"])
    }
    client = sasl_client(world)
    with pytest.raises(errors.UnsupportedSaslMechanismError, match="offers SCRAM-SHA-512"):
        world.run(client.ask_any(MetadataRequest([])))


def test_gets_tokens_from_the_provider(world):
    cluster = Cluster(world)
    said = []

    def log_in(broker, request, version):
        said.append(bytes(request.auth_bytes))
        return SaslAuthenticateRequest.response(0, None, b"")

    cluster.overrides = {
        "SaslHandshake": lambda *_: SaslHandshakeRequest.response(0, ["OAUTHBEARER"]),
        "SaslAuthenticate": log_in,
    }
    options = {"sasl_mechanism": "OAUTHBEARER"}
    client = sasl_client(world, **options, sasl_oauth_token_provider=lambda: "token")
    world.run(client.ask_any(MetadataRequest([])))
    assert b"auth=Bearer token" in said[0]

    def raises():
        raise RuntimeError("no token today")

    client = sasl_client(world, **options, sasl_oauth_token_provider=raises)
    with pytest.raises(errors.AuthenticationError, match="no token today"):
        world.run(client.ask_any(MetadataRequest([])))


def test_logs_in_with_a_delegation_token(world):
    cluster = Cluster(world)
    said = []

    def log_in(broker, request, version):
        said.append(bytes(request.auth_bytes))
        return SaslAuthenticateRequest.response(0, None, b"e=enough")

    cluster.overrides = {
        "SaslHandshake": lambda *_: SaslHandshakeRequest.response(0, ["SCRAM-SHA-256"]),
        "SaslAuthenticate": log_in,
    }
    client = sasl_client(world, sasl_mechanism="SCRAM-SHA-256", sasl_delegation_token=True)
    with pytest.raises(errors.AuthenticationError, match="enough"):
        world.run(client.ask_any(MetadataRequest([])))
    assert said[0].endswith(b",tokenauth=true")


def test_disconnect_during_the_first_login_is_an_authentication_error(world):
    cluster = Cluster(world)
    cluster.overrides = {
        "SaslHandshake": lambda *_: SaslHandshakeRequest.response(0, ["PLAIN"]),
    }
    cluster.trouble = lambda api, _: "cut before" if api == "SaslAuthenticate" else None
    client = sasl_client(world)
    with pytest.raises(errors.AuthenticationError, match="during authentication"):
        world.run(client.ask_any(MetadataRequest([])))


@pytest.mark.parametrize("mechanism", ["PLAIN", "OAUTHBEARER"])
def test_retries_login_failures_after_an_earlier_success(world, mechanism):
    """A restarting broker hangs up mid-login, and a token provider can fail temporarily."""
    cluster = Cluster(world)
    cluster.overrides = {
        "SaslHandshake": lambda *_: SaslHandshakeRequest.response(0, [mechanism]),
        "SaslAuthenticate": lambda *_: SaslAuthenticateRequest.response(0, None, b""),
    }
    tokens = ["first", "second"]
    client = sasl_client(world, sasl_mechanism=mechanism, sasl_oauth_token_provider=lambda: tokens.pop())
    world.run(client.cluster.refresh())
    world.run(client.ask(2, MetadataRequest([])))
    for broker in cluster.brokers.values():
        for wire in list(broker.wires):
            wire.end(None)
    cluster.trouble = lambda api, _: "cut before" if api == "SaslAuthenticate" else None
    for node_id in (1, 2, -1):
        with pytest.raises(errors.BrokerConnectionError) as caught:
            world.run(client.ask(node_id, MetadataRequest([])))
        assert caught.value.retriable and not caught.value.fatal, node_id
    cluster.trouble = lambda *_: None
    tokens += ["third"] * 3
    world.run(client.ask(2, MetadataRequest([])))
