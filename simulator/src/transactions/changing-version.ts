// Who raises and lowers `transaction.version` while others use transactions.

import {
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from "../../../protocol/src/kafka/messages/57-update-features.ts";
import { TRANSACTION_VERSION } from "../../../src/metadata/features.ts";
import type { TransactionalClient } from "./transactional-client.ts";

const api = { request: UpdateFeaturesRequest, response: UpdateFeaturesResponse };
const UPGRADE = 1;
const SAFE_DOWNGRADE = 2;

export class ChangingVersion {
  quiet = false;
  /** Nobody waits for its answers. */
  readonly underWay = 0;
  private readonly client: TransactionalClient;
  private readonly meanMs: number;

  constructor(client: TransactionalClient, meanMs: number) {
    this.client = client;
    this.meanMs = meanMs;
    this.later();
  }

  private later(): void {
    const { prng } = this.client;
    this.client.after(this.meanMs * (0.1 + 1.8 * prng.float()), () => {
      if (!this.quiet) this.change(prng.pick([0, 1, 2]));
    });
  }

  /** What is a rise and what is not only the controller knows: the wrong one of the two is refused. */
  private change(maxVersionLevel: number): void {
    const ask = (upgradeType: number, done: () => void): void => {
      const featureUpdates = [{ feature: TRANSACTION_VERSION, maxVersionLevel, upgradeType }];
      this.client.cluster.callAny(api, { featureUpdates }, done);
    };
    ask(UPGRADE, () => ask(SAFE_DOWNGRADE, () => this.later()));
  }
}
