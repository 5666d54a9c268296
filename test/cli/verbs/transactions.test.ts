import assert from "node:assert/strict";
import { it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { clientOf } from "./records.ts";
import { gofkaAt, rowsOf } from "./stage.ts";

it("gofka transactions shows an open transaction and aborts it", async () => {
  await using node = await Gofka.start();
  const run = gofkaAt(node.bootstrapServers);
  await run("topics create orders");
  using client = clientOf(node);
  const producer = client.transactionalProducer({ transactionalId: "till-1" });
  const isOver = new Error("abort the transaction");
  const open = producer.transaction(async (transaction) => {
    await transaction.send("orders", { value: "open" });
    await look();
    throw isOver;
  });
  await assert.rejects(open, isOver);

  async function look(): Promise<void> {
    const [listed] = await rowsOf(run, "transactions list");
    assert.deepEqual([listed!["id"], listed!["state"]], ["till-1", "Ongoing"]);
    assert.equal((await rowsOf(run, "transactions list --state ongoing")).length, 1);
    const [described] = await rowsOf(run, "transactions describe till-1");
    assert.deepEqual(described!["partitions"], ["orders-0"]);
    assert.equal(described!["producer"], listed!["producer"]);
    const [fitting] = await rowsOf(run, "transactions describe 'till-*'");
    assert.equal(fitting!["id"], "till-1");
    // Its coordinator knows about it, so it isn't hanging, however old it is.
    assert.deepEqual(await rowsOf(run, "transactions find-hanging --older-than 0s"), []);

    const abort = `transactions abort orders:0 --producer ${String(listed!["producer"])}`;
    assert.match((await run(abort)).err, /aborts the transaction .*--yes is required/s);
    const [aborted] = await rowsOf(run, `${abort} --yes`);
    assert.deepEqual([aborted!["topic"], aborted!["start"]], ["orders", 0]);
    assert.match((await run(`${abort} --yes`)).err, /no matching open transaction in orders-0/);
  }
});
