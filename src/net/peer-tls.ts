// What a node shows and believes when it dials another one by gRPC.

import { isIP } from "node:net";
import type { PeerCertificate } from "node:tls";
import type * as grpcJs from "@grpc/grpc-js";
import { nodeIdIn } from "../../protocol/src/base/node-certificate.ts";
import type { NodeTls } from "../../protocol/src/base/tls-settings.ts";
import type { Grpc } from "./grpc.ts";

/** TLS has no name for a host that is an address; what the certificate says is looked at all the same. */
const NAMELESS = "gofka-node";

/** `certified` hears which node the other side's certificate names. Throws when there is nothing to show. */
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
