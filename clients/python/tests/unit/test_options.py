"""Option parsing and validation."""

import ssl
from argparse import Namespace

import pytest

from gofka import Producer
from gofka._cli.common import client_options, unescaped
from gofka._core.options import Common, OptionReader, parse_address
from gofka._core.producer_options import ProducerConfig
from gofka.errors import ConfigurationError


@pytest.mark.parametrize(
    "text, host, port",
    [
        ("a", "a", 9092),
        ("a:1", "a", 1),
        ("[::1]:5", "::1", 5),
        ("[::1]", "::1", 9092),
        ("::1", "::1", 9092),
        ("SSL://b.c:65535", "b.c", 65535),
        (" a:1 ", "a", 1),
    ],
)
def test_parses_addresses(text, host, port):
    assert parse_address(text) == (host, port)
    assert parse_address(f"{parse_address(text)}") == (host, port)


@pytest.mark.parametrize("text", ["", ":1", "a:", "a:b", "a:0", "a:65536", "[::1", "[::1]x", "a:-1"])
def test_rejects_invalid_addresses(text):
    with pytest.raises(ConfigurationError, match="bootstrap_servers"):
        parse_address(text)


@pytest.mark.parametrize(
    "options, said",
    [
        ({"bootstrap_server": "a:1"}, "did you mean bootstrap_servers"),
        ({"qwertz": 1}, "unknown option qwertz"),
        ({"bootstrap_servers": []}, "bootstrap_servers"),
        ({"bootstrap_servers": 5}, "bootstrap_servers"),
        ({"client_id": 5}, "client_id"),
        ({"request_timeout_ms": 0}, "request_timeout_ms must be at least 1"),
        ({"request_timeout_ms": "5"}, "request_timeout_ms"),
        ({"request_timeout_ms": float("nan")}, "request_timeout_ms"),
        ({"receive_message_max_bytes": float("nan")}, "receive_message_max_bytes"),
        ({"receive_message_max_bytes": 5000.5}, "receive_message_max_bytes"),
        ({"security_protocol": "TLS"}, "security_protocol must be one of"),
        ({"ssl_cafile": "x"}, "need security_protocol"),
        ({"security_protocol": "SSL", "ssl_cafile": "/not/there"}, "/not/there"),
        ({"security_protocol": "SSL", "ssl_context": 5}, "ssl_context"),
        ({"sasl_mechanism": "PLAIN"}, "need security_protocol"),
        ({"security_protocol": "SASL_PLAINTEXT"}, "sasl_mechanism must be one of"),
        ({"security_protocol": "SASL_SSL", "sasl_mechanism": "PLAIN"}, "sasl_plain_username"),
        ({"security_protocol": "SASL_SSL", "sasl_mechanism": "OAUTHBEARER"}, "token_provider"),
        (
            {
                "security_protocol": "SASL_SSL",
                "sasl_mechanism": "PLAIN",
                "sasl_plain_username": "id",
                "sasl_plain_password": "code",
                "sasl_delegation_token": True,
            },
            "sasl_delegation_token needs a SCRAM mechanism",
        ),
        ({"metrics_hook": 5}, "metrics_hook must be callable"),
        ({"acks": 2}, "acks"),
        ({"acks": True}, "acks"),
        ({"acks": 1, "enable_idempotence": True}, 'enable_idempotence needs acks="all"'),
        ({"enable_idempotence": "yes"}, "enable_idempotence"),
        ({"transactional_id": "t", "acks": 1}, "transactional_id needs"),
        ({"transactional_id": "t", "enable_idempotence": False}, "transactional_id needs"),
        ({"compression_type": "rar"}, "compression_type"),
        ({"compression_level": "high"}, "compression_level"),
        ({"compression_type": "gzip", "compression_level": 50}, "compression_level 50 is not valid for gzip"),
        ({"max_request_size": 10}, "max_request_size"),
        ({"linger_ms": -1}, "linger_ms"),
        ({"partitioner": "none such"}, "partitioner"),
        ({"key_serializer": 5}, "key_serializer"),
        ({"allow_auto_create_topics": 1}, "allow_auto_create_topics"),
        ({"batch_size": 1.5}, "batch_size"),
        ({"batch_size": True}, "batch_size"),
    ],
)
def test_errors_name_the_invalid_option(options, said):
    with pytest.raises(ConfigurationError, match=said) as caught:
        Producer(**options)
    assert isinstance(caught.value, ValueError)


def test_derives_defaults_from_other_options():
    config = ProducerConfig({})
    assert config.acks == -1 and config.idempotent and config.linger_s == 0
    assert config.common.bootstrap == (("localhost", 9092),)
    assert not ProducerConfig({"acks": 1}).idempotent
    assert not ProducerConfig({"retries": 0}).idempotent
    assert not ProducerConfig({"max_in_flight_requests_per_connection": 6}).idempotent
    assert ProducerConfig({"transactional_id": "t"}).idempotent
    assert ProducerConfig({"batch_size": 1 << 30}).batch_bytes == 1 << 20
    # kafka-python's default.
    assert ProducerConfig({"retries": float("inf")}).idempotent


def test_builds_tls_and_sasl_settings():
    def common(**options):
        return Common(OptionReader(options))

    assert isinstance(common(security_protocol="SSL").tls, ssl.SSLContext)
    loose = common(security_protocol="SSL", ssl_check_hostname=False).tls
    assert loose is not None and not loose.check_hostname
    context = ssl.create_default_context()
    assert common(security_protocol="SSL", ssl_context=context).tls is context
    with pytest.raises(ConfigurationError):
        common(security_protocol="SSL", ssl_ciphers="none such")
    sasl = common(
        security_protocol="SASL_PLAINTEXT",
        sasl_mechanism="SCRAM-SHA-256",
        sasl_plain_username="u",
        sasl_plain_password="p",
    ).sasl
    assert sasl is not None and sasl.mechanism == "SCRAM-SHA-256"
    several = common(bootstrap_servers=["a:1", "b:2"]).bootstrap
    assert several == common(bootstrap_servers="a:1,b:2").bootstrap == (("a", 1), ("b", 2))


def test_command_line_options_get_the_right_types():
    words = ["group_id=42", "client_rack=1", "transactional_id=7", "sasl_plain_password=1234", "linger_ms=0.5",
             "batch_size=100", "enable_auto_commit=false", "security_protocol=SSL", "ssl_check_hostname=true", "sasl_delegation_token=true"]
    given = client_options(Namespace(bootstrap="one:1", option=words))
    assert given == {
        "bootstrap_servers": "one:1", "group_id": "42", "client_rack": "1", "transactional_id": "7",
        "sasl_plain_password": "1234", "linger_ms": 0.5, "batch_size": 100, "enable_auto_commit": False,
        "security_protocol": "SSL", "ssl_check_hostname": True,
        "sasl_delegation_token": True,
    }


@pytest.mark.parametrize(
    "text, meant",
    [(r"\t", b"\t"), (r"\xfe", b"\xfe"), (r"\u001f", b"\x1f"), ("\\", b"\\"), ("\\\\", b"\\"), ("é|", "é|".encode())],
)
def test_key_separator_accepts_escapes(text, meant):
    assert unescaped(text) == meant
