// Makes a test process behave as if it ran on another system. Load it with `--require`.
//   GOFKA_TEST_PLATFORM   overrides process.platform, and rejects listeners that share a port
//   GOFKA_TEST_NO_IPV6    disables IPv6

const { Server } = require("node:net");

// Load native modules first, for the real platform.
for (const name of ["@node-rs/crc32", "snappy"]) require(name);

const { GOFKA_TEST_PLATFORM: value, GOFKA_TEST_NO_IPV6: noIpv6 } = process.env;
if (value !== undefined) Object.defineProperty(process, "platform", { value });

/** Returns the error code that the fake system gives this listener, if any. */
function refusal(options) {
  if (value !== undefined && options?.reusePort === true) return "ENOTSUP";
  if (noIpv6 !== undefined && options?.host?.includes(":")) return "EAFNOSUPPORT";
  return undefined;
}

const { listen } = Server.prototype;
Server.prototype.listen = function (options, ...rest) {
  const code = refusal(options);
  if (code === undefined) return listen.call(this, options, ...rest);
  const error = Object.assign(new Error(`listen ${code}: refused by a test`), { code });
  process.nextTick(() => this.emit("error", error));
  return this;
};
