"""Decoding subscriptions from other clients."""

import pytest

from gofka._core.group.consumer_protocol import read_subscription
from gofka.errors import ProtocolError


def test_accepts_a_subscription_shorter_than_its_version():
    # kafka-go and @platformatic/kafka send version 1 with topics and user data, but no owned partitions.
    for user_data, expected in ((b"\xff\xff\xff\xff", None), (b"\0\0\0\2ab", b"ab")):
        member = read_subscription("m", None, b"\0\1" + b"\0\0\0\1" + b"\0\5hello" + user_data)
        assert (member.topics, member.owned, member.user_data) == (["hello"], [], expected)


def test_rejects_a_truncated_subscription():
    for data in (b"\0\1\0\0\0\1\0\5hel", b"\0\1\0\0\0\1\0\5hello\0\0\0\2a", b"\0\3"):
        with pytest.raises(ProtocolError):
            read_subscription("m", None, data)
