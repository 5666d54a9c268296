// Of the metadata log and those who vote on it: Kafka's `raft-metrics`, `raft-channel-metrics`, `SnapshotEmitter`.

import type { RaftReading } from "../../actors/raft-node/messages.ts";
import { Histogram } from "../../base/histogram.ts";
import { numbersOf } from "../../actors/meter/rows.ts";
import type { LaneStats } from "../../runtime/vitals.ts";
import type { Facts } from "../facts.ts";
import type { Metric } from "../metric.ts";
import { counter, gauge, labels, untyped } from "../metric.ts";
import { idleShare } from "./sockets.ts";

const ofRaft = (
  name: string,
  help: string,
  of: (raft: RaftReading, facts: Facts) => number,
): Metric =>
  gauge(`kafka_server_raftmetrics_${name}`, help, (facts, put) => {
    if (facts.raft !== null) put("", of(facts.raft, facts));
  });

/** Milliseconds on average, lately. */
function average({ memory }: Facts, key: string, cells: Uint8Array): number {
  const { sum, count } = memory.recent.histogram(key, new Histogram(numbersOf(cells)));
  return count === 0 ? 0 : sum / count / 1000;
}

const raft: readonly Metric[] = [
  ofRaft("current_leader", "The node that leads; -1: none is known.", ({ leaderId }) => leaderId),
  ofRaft("current_epoch", "The term.", ({ term }) => term),
  ofRaft("current_vote", "Whom this node has voted for; -1: nobody.", ({ votedFor }) => votedFor),
  untyped(
    "kafka_server_raftmetrics_current_state",
    "1 for what this node is: leader, candidate, prospective, follower or observer.",
    (facts, put) => {
      if (facts.raft !== null) put(labels({ current_state: facts.raft.role }), 1);
    },
  ),
  ofRaft(
    "high_watermark",
    "Up to where a majority has the log.",
    (reading) => reading.highWatermark,
  ),
  ofRaft(
    "log_end_offset",
    "The offset that the next record gets.",
    (reading) => reading.logEndOffset,
  ),
  ofRaft("log_end_epoch", "The term of the last record.", ({ logEndTerm }) => logEndTerm),
  ofRaft("number_of_voters", "Nodes that vote.", ({ voters }) => voters),
  ofRaft("number_of_observers", "Others that the leader sends to.", ({ observers }) => observers),
  ofRaft("uncommitted_voter_change", "Whether voters are being added or removed.", (reading) =>
    Number(reading.isChangingVoters),
  ),
  ofRaft(
    "append_records_rate",
    "Records a second that this node has appended as a leader, lately.",
    ({ appendedRecords }, { memory }) => memory.recent.rate("raft appended", appendedRecords),
  ),
  ofRaft(
    "fetch_records_rate",
    "Records a second that this node has got from a leader, lately.",
    ({ fetchedRecords }, { memory }) => memory.recent.rate("raft fetched", fetchedRecords),
  ),
  ofRaft(
    "commit_latency_avg",
    "Milliseconds until a majority had a record of this leader, on average, lately.",
    ({ commits }, facts) => average(facts, "raft commits", commits),
  ),
  ofRaft(
    "election_latency_avg",
    "Milliseconds without a leader, on average, lately.",
    ({ elections }, facts) => average(facts, "raft elections", elections),
  ),
  ofRaft(
    "poll_idle_ratio_avg",
    "The share of time, 0 to 1, in which the metadata worker had nothing to do.",
    (_, facts) => idleShare(facts, "raft", facts.report.metadata!),
  ),
];

/** What nodes say to each other about the metadata, and the metadata's snapshots. */
function channelOf({ report }: Facts): LaneStats | undefined {
  const lanes = report.metadata?.traffic.lanes;
  if (lanes === undefined) return undefined;
  const { control, snapshot } = lanes;
  const sum = (of: keyof LaneStats): number => control[of] + snapshot[of];
  return {
    streams: sum("streams"),
    streamsOpened: sum("streamsOpened"),
    messagesIn: sum("messagesIn"),
    bytesIn: sum("bytesIn"),
    messagesOut: sum("messagesOut"),
    bytesOut: sum("bytesOut"),
  };
}

const CHANNEL = "kafka_server_raftchannelmetrics";

const ofChannel = (name: string, help: string, of: (lane: LaneStats) => number): Metric =>
  gauge(`${CHANNEL}_${name}`, help, (facts, put) => {
    const lane = channelOf(facts);
    if (lane !== undefined) put("", of(lane));
  });

const counted = (
  name: string,
  help: string,
  of: (lane: LaneStats) => number,
): readonly Metric[] => [
  counter(`${CHANNEL}_${name}_total`, help, (facts, put) => {
    const lane = channelOf(facts);
    if (lane !== undefined) put("", of(lane));
  }),
  gauge(`${CHANNEL}_${name}_rate`, `A second, lately: ${help}`, (facts, put) => {
    const lane = channelOf(facts);
    if (lane !== undefined) put("", facts.memory.recent.rate(`channel ${name}`, of(lane)));
  }),
];

const channel: readonly Metric[] = [
  ofChannel("connection_count", "Streams to other nodes.", ({ streams }) => streams),
  ...counted("connection_creation", "Streams that were opened.", (lane) => lane.streamsOpened),
  ...counted(
    "connection_close",
    "Streams that were closed.",
    ({ streams, streamsOpened }) => streamsOpened - streams,
  ),
  ...counted("incoming_byte", "Bytes from other nodes.", ({ bytesIn }) => bytesIn),
  ...counted("outgoing_byte", "Bytes to other nodes.", ({ bytesOut }) => bytesOut),
  ...counted("request", "Messages to other nodes.", ({ messagesOut }) => messagesOut),
  ...counted("response", "Messages from other nodes.", ({ messagesIn }) => messagesIn),
  ...counted("network_io", "Messages either way.", (lane) => lane.messagesIn + lane.messagesOut),
  ofChannel("request_size_avg", "Bytes of a message on average.", ({ bytesOut, messagesOut }) =>
    messagesOut === 0 ? 0 : bytesOut / messagesOut,
  ),
];

const snapshots: readonly Metric[] = [
  gauge(
    "kafka_server_snapshotemitter_latestsnapshotgeneratedbytes",
    "Bytes of the latest snapshot that this node has made; 0: it has made none yet.",
    (facts, put) => {
      if (facts.raft !== null) put("", facts.raft.snapshot.bytes);
    },
  ),
  gauge(
    "kafka_server_snapshotemitter_latestsnapshotgeneratedagems",
    "Milliseconds since then, or since the node began.",
    ({ raft: reading, around }, put) => {
      if (reading === null) return;
      put("", around.nowMs - Math.max(reading.snapshot.atMs, around.process.startedMs));
    },
  ),
];

export const quorumMetrics: readonly Metric[] = [...raft, ...channel, ...snapshots];
