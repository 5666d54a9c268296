"""The exception hierarchy."""

import inspect

import pytest

from gofka import errors
from gofka.errors import BY_CODE, BrokerError, GofkaError


def test_every_kafka_error_code_has_a_class():
    assert len(BY_CODE) >= 136
    for code, cls in BY_CODE.items():
        assert issubclass(cls, BrokerError) and cls.code == code and cls.meaning and cls.name
        error = errors.for_code(code, "while testing")
        assert type(error) is cls
        assert "while testing" in str(error) and cls.name in str(error)


def test_errors_have_flags_and_advice():
    assert errors.NotLeaderOrFollowerError.retriable
    assert not errors.MessageTooLargeError.retriable
    assert errors.ProducerFencedError.fatal
    assert "min.insync.replicas" in str(errors.NotEnoughReplicasError())
    assert "Create the topic" in str(errors.UnknownTopicOrPartitionError("topic 'x'"))


def test_all_errors_derive_from_gofka_error():
    for name, value in vars(errors).items():
        if inspect.isclass(value) and issubclass(value, Exception):
            assert issubclass(value, GofkaError), name


def test_unknown_codes_map_to_unknown_server_error():
    error = errors.for_code(9_999, "Fetch")
    assert isinstance(error, errors.UnknownServerError) and "9999" in str(error)
    errors.check(0)
    with pytest.raises(errors.InvalidTopicError):
        errors.check(17)


def test_errors_also_derive_from_builtin_exceptions():
    assert issubclass(errors.ClientTimeoutError, TimeoutError)
    assert issubclass(errors.BrokerConnectionError, ConnectionError)
    assert issubclass(errors.ConfigurationError, ValueError)
