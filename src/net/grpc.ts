// gRPC details for the Peers port: lazy loading, channel options, credentials, the hello in stream
// metadata, and the mapping of status codes to faults.

import type * as grpcJs from "@grpc/grpc-js";
import { isIP } from "node:net";
import type { PeerCertificate } from "node:tls";
import { bootstrapAddress } from "../../protocol/src/base/bootstrap-address.ts";
import { nodeIdIn } from "../../protocol/src/base/node-certificate.ts";
import type { Fault, FaultCode } from "../../protocol/src/base/outcome.ts";
import { failure } from "../../protocol/src/base/outcome.ts";
import type { NodeTls } from "../../protocol/src/base/tls-settings.ts";
import type { PeerHello, PeersOptions, SocketAddress } from "../runtime/ports.ts";

export type Grpc = typeof grpcJs;

let loading: Promise<Grpc> | undefined;

export function loadGrpc(): Promise<Grpc> {
  loading ??= import("@grpc/grpc-js").then((grpc) => {
    // gRPC would log errors to stderr that the port already reports.
    grpc.setLogVerbosity(grpc.logVerbosity.NONE);
    return grpc;
  });
  return loading;
}

const CLUSTER_KEY = "gofka-cluster-id";
const NODE_KEY = "gofka-node-id";
const DIRECTORY_KEY = "gofka-directory-id";
const HOST_KEY = "gofka-host";

/** A peer is pinged after this idle time, and is considered dead if it doesn't reply in time. */
const KEEP_ALIVE_MS = 10_000;
const KEEP_ALIVE_TIMEOUT_MS = 5_000;
/**
 * The dialer checks the control lane more often. TCP retransmits after 3, 6 and 12 seconds, whereas
 * reconnecting is immediate, and control messages can be resent.
 */
const CONTROL_KEEP_ALIVE_MS = 1_000;
const CONTROL_KEEP_ALIVE_TIMEOUT_MS = 3_000;
/** Streams per connection: two lanes, plus room for streams that just ended. */
const STREAMS_MAX = 16;
/** Flow control window per stream. HTTP/2's default of 64 KiB would stall constantly. */
const WINDOW_BYTES = 4 * 1024 * 1024;

/** Explains gRPC's bare "Failed to connect", which means that the peer hung up immediately. */
const NOT_TAKEN =
  "the other side closed the connection: it may require TLS, or not trust this node's certificate";

/** The explicit scheme keeps gRPC from treating a host like `unix:9093` as a socket path. */
export function targetOf(address: SocketAddress): string {
  return `dns:${bootstrapAddress(address)}`;
}

/** These names must stay the same, so that different releases can run in one cluster. */
export function methodOf(lane: PeerHello["lane"]): string {
  return lane === "control" ? "/gofka.Peers/control" : "/gofka.Peers/bulk";
}

export function channelOptions({ messageBytesMax }: PeersOptions): grpcJs.ChannelOptions {
  return {
    "grpc.max_receive_message_length": messageBytesMax,
    "grpc.max_send_message_length": messageBytesMax,
    "grpc.keepalive_time_ms": KEEP_ALIVE_MS,
    "grpc.keepalive_timeout_ms": KEEP_ALIVE_TIMEOUT_MS,
    "grpc.keepalive_permit_without_calls": 1,
    "grpc.max_concurrent_streams": STREAMS_MAX,
    "grpc-node.flow_control_window": WINDOW_BYTES,
    // The runtime reopens streams itself, since it knows which messages are safe to resend.
    "grpc.enable_retries": 0,
    "grpc.use_local_subchannel_pool": 1,
    "grpc.enable_http_proxy": 0,
    "grpc.enable_channelz": 0,
  };
}

export function dialOptions(lane: PeerHello["lane"], options: PeersOptions): grpcJs.ChannelOptions {
  const common = channelOptions(options);
  if (lane !== "control") return common;
  return {
    ...common,
    "grpc.keepalive_time_ms": CONTROL_KEEP_ALIVE_MS,
    "grpc.keepalive_timeout_ms": CONTROL_KEEP_ALIVE_TIMEOUT_MS,
  };
}

export function metadataOf(
  grpc: Grpc,
  { clusterId, nodeId, directoryId, workerIndex }: PeersOptions["hello"],
): grpcJs.Metadata {
  const metadata = new grpc.Metadata();
  metadata.set(CLUSTER_KEY, clusterId);
  metadata.set(NODE_KEY, String(nodeId));
  metadata.set(HOST_KEY, String(workerIndex));
  if (directoryId !== null) metadata.set(DIRECTORY_KEY, directoryId);
  return metadata;
}

/** Returns undefined if the peer isn't a Gofka node. */
export function helloFrom(
  metadata: grpcJs.Metadata,
  lane: PeerHello["lane"],
): PeerHello | undefined {
  const [clusterId] = metadata.get(CLUSTER_KEY);
  const nodeId = Number(metadata.get(NODE_KEY)[0] ?? NaN);
  const [directory] = metadata.get(DIRECTORY_KEY);
  // Releases that omit the index have a single endpoint for all workers.
  const workerIndex = Number(metadata.get(HOST_KEY)[0] ?? 0);
  if (typeof clusterId !== "string" || !isCount(nodeId) || !isCount(workerIndex)) return undefined;
  const directoryId = typeof directory === "string" ? directory : null;
  return { clusterId, nodeId, directoryId, workerIndex, lane };
}

function isCount(value: number): boolean {
  return Number.isInteger(value) && value >= 0;
}

export function faultOfStatus(
  grpc: Grpc,
  status: { readonly code?: number; readonly details?: string; readonly message?: string },
  opened = true,
): Fault {
  const { status: codes } = grpc;
  const faults = new Map<number, FaultCode>([
    [codes.FAILED_PRECONDITION, "refused"],
    [codes.UNIMPLEMENTED, "refused"],
    [codes.UNAUTHENTICATED, "refused"],
    [codes.RESOURCE_EXHAUSTED, "tooLarge"],
    [codes.DEADLINE_EXCEEDED, "timeout"],
    [codes.UNAVAILABLE, opened ? "ECONNRESET" : "ECONNREFUSED"],
  ]);
  const fault = faults.get(status.code ?? codes.UNKNOWN) ?? "ECONNRESET";
  return failure(fault, plainText(status.details ?? status.message ?? "the connection broke"));
}

/** Strips gRPC's boilerplate and timestamps, so that the same error always has the same text. */
function plainText(details: string): string {
  const bare = details
    .replace(/^No connection established\. Last error: (?:Error: )?/, "")
    .replace(/\s*\.? Resolution note: $/, "")
    .replace(/ \(\d{4}-\d\d-\d\dT[\d:.]+Z\)/, "")
    .replace(/; if the root CA is installed locally.*$/, "")
    .replace(/[0-9A-F]+:error:[0-9A-F]+:/, "")
    .replaceAll(/\s+/g, " ")
    .trim();
  return bare === "Failed to connect" ? NOT_TAKEN : bare;
}

/** SNI can't carry an IP address, so send this placeholder. The certificate is still checked. */
const NAMELESS = "gofka-node";

/** Calls `certified` with the node ID in the peer's certificate. Throws if our own is unusable. */
export async function dialCredentials(
  grpc: Grpc,
  tls: NodeTls | null,
  host: string,
  certified: (nodeId: number | null) => void,
): Promise<{ credentials: grpcJs.ChannelCredentials; options: grpcJs.ChannelOptions }> {
  if (tls === null) return { credentials: grpc.credentials.createInsecure(), options: {} };
  const [{ dialContext }, { checkServerIdentity }] = await Promise.all([
    import("../../protocol/src/adapters/tls-dial.ts"),
    import("node:tls"),
  ]);
  const credentials = grpc.credentials.createFromSecureContext(dialContext(tls.dials), {
    checkServerIdentity(_, certificate) {
      certified(nodeIdIn(certificate.raw));
      if (!tls.dials.checksHost) return undefined;
      return checkServerIdentity(host, certificate as PeerCertificate);
    },
  });
  return {
    credentials,
    options: isIP(host) === 0 ? {} : { "grpc.ssl_target_name_override": NAMELESS },
  };
}
