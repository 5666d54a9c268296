// Metrics for the metadata log and its quorum: Kafka's `raft-metrics`, `raft-channel-metrics` and
// `SnapshotEmitter`.

import type { RaftReading } from "../../actors/raft-node/messages.ts";
import { Histogram } from "../../base/histogram.ts";
import { numbersOf } from "../../actors/meter/rows.ts";
import type { LaneStats } from "../../runtime/ports.ts";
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

/** Returns the recent average in milliseconds. */
function average({ memory }: Facts, key: string, cells: Uint8Array): number {
  const { sum, count } = memory.recent.histogram(key, new Histogram(numbersOf(cells)));
  return count === 0 ? 0 : sum / count / 1000;
}

const raft: readonly Metric[] = [
  ofRaft("current_leader", "Node ID of the leader, or -1 if unknown.", ({ leaderId }) => leaderId),
  ofRaft("current_epoch", "The current Raft term.", ({ term }) => term),
  ofRaft("current_vote", "The node that this one voted for, or -1.", ({ votedFor }) => votedFor),
  untyped(
    "kafka_server_raftmetrics_current_state",
    "1 for this node's role: leader, candidate, prospective, follower or observer.",
    (facts, put) => {
      if (facts.raft !== null) put(labels({ current_state: facts.raft.role }), 1);
    },
  ),
  ofRaft(
    "high_watermark",
    "Offset up to which the metadata log is committed.",
    (reading) => reading.highWatermark,
  ),
  ofRaft(
    "log_end_offset",
    "Offset of the next metadata record.",
    (reading) => reading.logEndOffset,
  ),
  ofRaft("log_end_epoch", "The term of the last record.", ({ logEndTerm }) => logEndTerm),
  ofRaft("number_of_voters", "Number of voters.", ({ voters }) => voters),
  ofRaft(
    "number_of_observers",
    "Number of observers that the leader replicates to.",
    ({ observers }) => observers,
  ),
  ofRaft("uncommitted_voter_change", "Whether voters are being added or removed.", (reading) =>
    Number(reading.isChangingVoters),
  ),
  ofRaft(
    "append_records_rate",
    "Recent rate of records appended as the leader, per second.",
    ({ appendedRecords }, { memory }) => memory.recent.rate("raft appended", appendedRecords),
  ),
  ofRaft(
    "fetch_records_rate",
    "Recent rate of records received from the leader, per second.",
    ({ fetchedRecords }, { memory }) => memory.recent.rate("raft fetched", fetchedRecords),
  ),
  ofRaft(
    "commit_latency_avg",
    "Recent average time to commit a record, in milliseconds.",
    ({ commits }, facts) => average(facts, "raft commits", commits),
  ),
  ofRaft(
    "election_latency_avg",
    "Recent average time without a leader during an election, in milliseconds.",
    ({ elections }, facts) => average(facts, "raft elections", elections),
  ),
  ofRaft(
    "poll_idle_ratio_avg",
    "Fraction of time that the metadata worker was idle, from 0 to 1.",
    (_, facts) => idleShare(facts, "raft", facts.report.metadata!),
  ),
];

/** Sums the control and snapshot lanes, which carry the metadata traffic. */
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
  gauge(`${CHANNEL}_${name}_rate`, `Recent rate per second: ${help}`, (facts, put) => {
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
  ...counted(
    "network_io",
    "Messages sent and received.",
    (lane) => lane.messagesIn + lane.messagesOut,
  ),
  ofChannel(
    "request_size_avg",
    "Average size of a sent message in bytes.",
    ({ bytesOut, messagesOut }) => (messagesOut === 0 ? 0 : bytesOut / messagesOut),
  ),
];

const snapshots: readonly Metric[] = [
  gauge(
    "kafka_server_snapshotemitter_latestsnapshotgeneratedbytes",
    "Size of this node's latest snapshot in bytes, or 0 if it hasn't written one.",
    (facts, put) => {
      if (facts.raft !== null) put("", facts.raft.snapshot.bytes);
    },
  ),
  gauge(
    "kafka_server_snapshotemitter_latestsnapshotgeneratedagems",
    "Milliseconds since the latest snapshot, or since the node started.",
    ({ raft: reading, around }, put) => {
      if (reading === null) return;
      put("", around.nowMs - Math.max(reading.snapshot.atMs, around.process.startedMs));
    },
  ),
];

export const quorumMetrics: readonly Metric[] = [...raft, ...channel, ...snapshots];
