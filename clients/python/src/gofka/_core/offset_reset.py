"""Parses ``auto_offset_reset``, which applies when there's no committed offset or it's out of range."""

from __future__ import annotations

import re
from typing import Callable, Optional

from .._errors import ConfigurationError
from .list_offsets import EARLIEST, LATEST

#: Maps the current time in milliseconds to the timestamp to send in ListOffsets.
ResetTo = Callable[[int], int]

_BY_DURATION = "by_duration:"
#: Non-negative durations, as accepted by java.time.Duration.parse.
_DURATION = re.compile(
    r"P(?=.)(?:(\d+)D)?(?:T(?=.)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:[.,]\d{0,9})?)S)?)?", re.IGNORECASE | re.ASCII
)
_SECONDS = (86_400, 3_600, 60, 1)


def duration_ms(text: str) -> Optional[int]:
    """Parse an ISO 8601 duration such as P1DT2H30M. Return None if it's invalid."""
    match = _DURATION.fullmatch(text)
    if match is None:
        return None
    parts = zip(match.groups("0"), _SECONDS)
    return int(sum(float(part.replace(",", ".")) * seconds for part, seconds in parts) * 1000)


def make_reset(policy: str) -> Optional[ResetTo]:
    """Parse a reset policy, including by_duration (KIP-1106). Return None for "none".

    :raises ConfigurationError: if the policy is unknown.
    """
    if policy == "none":
        return None
    if policy == "earliest":
        return lambda _: EARLIEST
    if policy == "latest":
        return lambda _: LATEST
    ago = duration_ms(policy[len(_BY_DURATION) :]) if policy.startswith(_BY_DURATION) else None
    if ago is None:
        raise ConfigurationError(
            "auto_offset_reset must be earliest, latest, none, or by_duration: with an ISO 8601 duration "
            f"such as by_duration:PT1H, not {policy!r}"
        )
    past = ago
    return lambda now: max(0, now - past)
