// Commits state until it's killed. Each batch changes all rows and the header together.

import { bootIdAt } from "../../protocol/src/adapters/boot-id.ts";
import { openStateDirectory } from "../../clients/streams/src/state/disk/state-directory.ts";
import type { RowWrite } from "../../clients/streams/src/state/backend.ts";

const [path, isRestoring] = process.argv.slice(2);
const backend = openStateDirectory(path!, "app", { kernelAt: bootIdAt }).open("0_0");
if (isRestoring === "restoring") backend.beginRestore();
for (let count = 1; ; count++) {
  const value = Buffer.from(String(count));
  const written = Array.from({ length: 200 }, (_, at): [string, RowWrite] => {
    return [`k${at}`, { value, timestamp: count }];
  });
  const stores = ["one", "two"].map((store) => ({ store, deletedBelow: "", written }));
  if (!backend.commit({ header: String(count), stores }).ok) process.exit(1);
  if (count === 20) process.send!("begun");
}
