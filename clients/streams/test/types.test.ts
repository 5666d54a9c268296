// Types flow through a chain of operators. Most of these checks run in the type checker, not at run
// time.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { GlobalTable, GroupedStream, GroupedTable, Stream, Table } from "../src/index.ts";
import { StreamsBuilder, int64, json, text } from "../src/index.ts";

type Order = { readonly customer: string; readonly cents: number };
type Customer = { readonly name: string };

type Same<A, B> =
  (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;

/** Accepts only a value of exactly this type. */
const exactly =
  <Expected>() =>
  <Actual>(value: Actual, ..._: Same<Actual, Expected> extends true ? [] : [Expected]): Actual =>
    value;

test("infers key and value types from the preceding functions", () => {
  const builder = new StreamsBuilder();
  const orders = builder.stream("orders", { key: text, value: json<Order>() });
  exactly<Stream<string, Order>>()(orders);
  exactly<Stream<string, number>>()(orders.mapValues(({ value }) => value.cents));
  exactly<Stream<number, Order>>()(orders.selectKey(({ value }) => value.cents));
  exactly<Stream<number, string>>()(
    orders.map(({ key, value }) => ({ key: value.cents, value: key })),
  );
  const { large, small } = orders.split({
    large: ({ value }) => value.cents > 100_000,
    small: () => true,
  });
  exactly<Stream<string, Order>>()(large.merge(small));
  exactly<Stream<Uint8Array, Uint8Array>>()(builder.stream("anything"));

  const byCustomer = orders.groupBy(({ value }) => value.customer, { key: text });
  exactly<GroupedStream<string, Order>>()(byCustomer);
  exactly<Table<string, number>>()(byCustomer.count());
  exactly<Table<string, { cents: number }>>()(
    byCustomer.aggregate(
      () => ({ cents: 0 }),
      (sum, { value }) => ({ cents: sum.cents + value.cents }),
      { value: json() },
    ),
  );
  assert.ok(builder.build());
});

test("infers the types of tables and joins from both sides", () => {
  const builder = new StreamsBuilder();
  const orders = builder.table("orders", { key: int64, value: json<Order>() });
  const customers = builder.table("customers", { key: text, value: json<Customer>() });
  const names = customers.mapValues(({ value }) => (value.name === "" ? null : value.name));
  exactly<Table<string, string>>()(names);
  const sums = orders.groupBy(({ value }) => ({ key: value.customer, value: value.cents }), {
    key: text,
    value: int64,
  });
  exactly<GroupedTable<string, number>>()(sums);
  const cents = sums.reduce({ add: (sum, one) => sum + one, remove: (sum, one) => sum - one });
  exactly<Table<string, number>>()(cents);

  exactly<Table<string, { name: string; cents: number | null }>>()(
    names.leftJoin(cents, (name, sum) => {
      exactly<string>()(name);
      exactly<number | null>()(sum);
      return { name, cents: sum };
    }),
  );
  exactly<Table<number, string>>()(
    orders.joinByForeignKey(
      customers,
      ({ value }) => value.customer,
      (order, customer, id) => `${id}: ${customer.name}, ${order.cents}`,
    ),
  );
  assert.ok(builder.build());
});

test("checks key types in stream-table joins", () => {
  const builder = new StreamsBuilder();
  const clicks = builder.stream("clicks", { key: text, value: int64 });
  const customers = builder.table("customers", { key: text, value: json<Customer>() });
  const pages = builder.globalTable("pages", { key: int64, value: text });
  exactly<GlobalTable<number, string>>()(pages);
  exactly<Stream<string, string>>()(clicks.join(customers, (_, customer) => customer.name));
  exactly<Stream<string, string | undefined>>()(
    clicks.leftJoin(customers, (_, customer) => customer?.name),
  );
  exactly<Stream<string, string>>()(
    clicks.join(pages, (_, title) => title, { lookUp: ({ value }) => value }),
  );
  // @ts-expect-error a join with a global table needs lookUp
  assert.throws(() => clicks.join(pages, () => 0), /lookUp/);
  const byNumber = builder.table("numbers", { key: int64, value: text });
  // @ts-expect-error the stream has string keys and the table has number keys
  clicks.join(byNumber, () => 0);
  // @ts-expect-error the values are numbers, not strings
  clicks.to("elsewhere", { value: text });
});

test("json() without a type argument takes the function's result type", () => {
  const builder = new StreamsBuilder();
  const orders = builder.stream("orders", { key: text, value: json<Order>() });
  const customers = builder.table("customers", { key: text, value: json<Customer>() });
  const asJson = { value: json() };
  type Sum = { sum: number };
  exactly<Stream<string, Sum>>()(
    orders.mapValues(({ value }) => ({ sum: value.cents }), { value: json() }),
  );
  exactly<Stream<string, Sum>>()(
    orders.mapAsync(async ({ value }) => ({ sum: value.cents }), { value: json() }),
  );
  exactly<Stream<{ name: string }, Sum>>()(
    orders.map(({ key, value }) => ({ key: { name: key }, value: { sum: value.cents } }), {
      key: json(),
      value: json(),
    }),
  );
  exactly<Stream<string, { name: string | undefined }>>()(
    orders.leftJoin(customers, (_, customer) => ({ name: customer?.name }), { value: json() }),
  );
  exactly<Table<string, Sum>>()(
    customers.mapValues(({ value }) => ({ sum: value.name.length }), asJson),
  );
  const sizes = orders.mapValues(({ value }) => (value.cents > 9 ? "large" : "small"), {
    value: text,
  });
  exactly<Stream<string, string>>()(sizes);
  exactly<Stream<string, unknown>>()(builder.stream("anything", { key: text, value: json() }));
  // @ts-expect-error a number isn't an Order
  orders.mapValues(() => 5, { value: json<Order>() });
  // @ts-expect-error a number isn't a string
  customers.mapValues(() => 5, { value: text });
});
