"""Returns fetched records to the application. This is the base class of the consumer's core.

The application's thread calls these methods without a lock. That's safe because each thread replaces
shared values atomically.
"""

from __future__ import annotations

from typing import Dict, List, Optional, Sequence, Tuple

from .._errors import GofkaError
from ..records import ConsumerRecord, TopicPartition
from .client import Client
from .consumer_options import ConsumerSettings
from .partition import AssignedPartition


class HandOut:
    def __init__(self, client: Client, settings: ConsumerSettings) -> None:
        self.client = client
        self.settings = settings
        #: Set when a poll has more to do than return records: a rebalance step, a commit or an error.
        self.attention = False
        #: Assigned partitions. The engine's thread replaces the sequence and never mutates it.
        self.order: Sequence[AssignedPartition] = ()
        #: Number of polls. Written by the application's thread.
        self.polls = 0
        self._turn = 0

    def next_ready(self) -> Optional[AssignedPartition]:
        """Return the next partition with decoded records, round-robin, or None.

        :raises CorruptBatchError, SerializationError: see :meth:`AssignedPartition.fill`. The caller
            must then run :meth:`ConsumerCore.rewind` on the engine's thread.
        """
        order, settings = self.order, self.settings
        count = len(order)
        for place in range(self._turn, self._turn + count):
            partition = order[place % count]
            if partition.is_paused or not partition.is_held:
                continue
            if not partition.ready and not partition.chunks:
                continue
            if partition.fill(
                settings.key_deserializer,
                settings.value_deserializer,
                settings.read_committed,
                settings.check_crcs,
            ):
                self._turn = place % count
                return partition
        return None

    def take(self, most: int) -> Dict[TopicPartition, List[ConsumerRecord]]:
        """Return at most `most` records, rotating through the partitions."""
        taken: Dict[TopicPartition, List[ConsumerRecord]] = {}
        begins: Dict[AssignedPartition, Tuple[Optional[int], int]] = {}
        try:
            left = self._take(most, taken, begins)
        except BaseException:
            # For example Ctrl-C. Restore the positions, or records that were never returned would be
            # committed.
            for partition, begin in begins.items():
                partition.give_back(*begin)
            raise
        if taken:
            self._turn += 1
            self.client.count("records_consumed", most - left)
        return taken

    def _take(
        self,
        left: int,
        taken: Dict[TopicPartition, List[ConsumerRecord]],
        begins: Dict[AssignedPartition, Tuple[Optional[int], int]],
    ) -> int:
        while left > 0:
            try:
                partition = self.next_ready()
            except GofkaError:
                if taken:
                    # Return the good records first. The next poll raises the error.
                    self.raise_again()
                    break
                raise
            if partition is None:
                break
            begins.setdefault(partition, (partition.position, partition.epoch))
            records = partition.take(left)
            left -= len(records)
            have = taken.get(partition.tp)
            taken[partition.tp] = records if have is None else have + records
        return left

    def raise_again(self) -> None:
        """Make the next poll retry the records that failed to decode."""
        for partition in self.order:
            if partition.is_stuck:
                partition.unstick()

    def has_records(self) -> bool:
        """Return True if there may be records to return."""
        return any(
            (each.chunks or each.has_more) and not each.is_paused and not each.is_stuck
            for each in self.order
        )
