import { isIP } from "node:net";
import type { PeerCertificate } from "node:tls";
import type * as grpcJs from "@grpc/grpc-js";
import { nodeIdIn } from "../../protocol/src/base/node-certificate.ts";
import type { NodeTls } from "../../protocol/src/base/tls-settings.ts";
import type { Grpc } from "./grpc.ts";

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
