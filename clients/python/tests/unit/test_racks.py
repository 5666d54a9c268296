"""Rack-aware assignment: members get partitions with a replica in their rack, if balance allows (KIP-881)."""

from hypothesis import given, settings
from hypothesis import strategies as st
from readers import Reader

from gofka._core.group.assignors import ASSIGNORS
from gofka._core.group.assignors.assignor import Assignor, GroupMember
from gofka._core.group.consumer_protocol import read_subscription, subscription_bytes
from gofka._core.group.leader import GroupLeader
from gofka.records import TopicPartition as TP

RANGE = ASSIGNORS["range"]


def member(name, rack, *topics):
    return GroupMember(name, None, topics, rack=rack)


def shared(members, layout):
    """Assign by rack. `layout` maps each topic to the racks of each of its partitions."""
    counts = {topic: len(partitions) for topic, partitions in layout.items()}
    racks = {TP(topic, i): set(each) for topic, ps in layout.items() for i, each in enumerate(ps)}
    assigned = RANGE.assign_by_rack(members, counts, racks)
    return {name: " ".join(f"{t}{p}" for t, p in each) for name, each in assigned.items()}


def test_prefers_partitions_in_the_members_rack():
    # Expected values here and below come from Kafka 4.3.1's RangeAssignor.
    members = [member("a", "r0", "t"), member("b", "r1", "t")]
    assert shared(members, {"t": [["r1"], ["r0"], ["r1"], ["r0"], ["r2"]]}) == {"a": "t1 t3 t4", "b": "t0 t2"}


def test_keeps_joinable_topics_aligned():
    members = [member("a", "r0", "t", "u"), member("b", "r1", "t", "u")]
    layout = {"t": [["r1"], ["r0"], ["r1"], ["r0"]], "u": [["r1"], ["r0"], ["r0"], ["r1"]]}
    assert shared(members, layout) == {"a": "t1 t2 u1 u2", "b": "t0 t3 u0 u3"}


def test_assigns_plain_ranges_when_racks_do_not_matter():
    members = [member("b", "r1", "t"), member("a", "r0", "t")]
    assert shared(members, {"t": [["r0", "r1"], ["r0", "r1"], ["r1", "r0"]]}) == {"a": "t0 t1", "b": "t2"}
    assert shared([member("a", None, "t")], {"t": [["r0"], ["r1"]]}) == {"a": "t0 t1"}


rack = st.sampled_from(["r0", "r1", "r2"])
partitions = st.lists(st.lists(rack, min_size=1, max_size=3, unique=True), min_size=1, max_size=9)


@settings(deadline=None)
@given(partitions, partitions, st.lists(st.none() | rack, min_size=1, max_size=6))
def test_stays_as_balanced_as_without_racks(t, u, racks):
    members = [member(f"m{i}", each, "t", "u") for i, each in enumerate(racks)]
    layout = {"t": t, "u": u}
    assigned = shared(members, layout)
    plain = RANGE.assign(members, {"t": len(t), "u": len(u)})
    for topic in "tu":
        with_racks = [share.count(topic) for share in assigned.values()]
        without = [sum(each.topic == topic for each in share) for share in plain.values()]
        assert sorted(with_racks) == sorted(without)
    every = sorted(each for share in assigned.values() for each in share.split())
    assert every == sorted(f"{topic}{i}" for topic, each in layout.items() for i in range(len(each)))


def test_subscription_carries_the_rack():
    for rack_id in (None, "r1"):
        data = subscription_bytes(["t"], [], -1, None, rack_id)
        assert read_subscription("m", None, data).rack == rack_id


class RecordingAssignor(Assignor):
    name = "noting"

    def assign_by_rack(self, members, counts, racks):
        self.seen = racks
        return {each.member_id: [] for each in members}


def test_leader_passes_replica_racks_to_the_assignor():
    reader = Reader(topics={"t": 1})
    client = reader.core.client
    reader.world.run(client.cluster.refresh(["t"]))
    noting = RecordingAssignor()
    leader = GroupLeader(client, [noting])

    class Joined:
        protocol_name = "noting"
        skip_assignment = False
        members = []

    leader.topics = ["t"]
    for broker in client.cluster.brokers.values():
        broker.rack = f"r{broker.node_id}"
    assert leader._look() == ({"t": 1}, {TP("t", 0): {"r1"}})
    reader.world.run(leader.lead(Joined))
    assert not leader.saw_change()
    reader.close()
