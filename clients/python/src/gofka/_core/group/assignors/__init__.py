"""Built-in assignors by protocol name.

A classic member offers its configured assignors when it joins, and the leader runs the one the group
picked.
"""

from __future__ import annotations

from typing import Dict, List, Sequence, Union

from ...._errors import ConfigurationError
from .assignor import Assignor
from .range import RangeAssignor
from .round_robin import RoundRobinAssignor
from .sticky import CooperativeStickyAssignor, StickyAssignor

ASSIGNORS: Dict[str, Assignor] = {
    "range": RangeAssignor(),
    "roundrobin": RoundRobinAssignor(),
    "sticky": StickyAssignor(),
    "cooperative-sticky": CooperativeStickyAssignor(),
}


def make_assignors(given: Sequence[Union[str, Assignor]]) -> List[Assignor]:
    """Resolve a list of assignor names and custom assignors.

    :raises ConfigurationError: if the list is empty or a name is unknown.
    """
    found = []
    for each in given:
        if not isinstance(each, str):
            found.append(each)
        elif each in ASSIGNORS:
            found.append(ASSIGNORS[each])
        else:
            raise ConfigurationError(f"partition_assignment_strategy takes {', '.join(ASSIGNORS)}, not {each!r}")
    if not found:
        raise ConfigurationError("partition_assignment_strategy is empty")
    return found
