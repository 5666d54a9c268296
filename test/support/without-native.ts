// Preloaded in every thread of a process under test. Makes native binaries fail to load, as after
// `npm ci --omit=optional`.

import { registerHooks } from "node:module";

const binary = /\.node$|^@node-rs\/crc32-|^@napi-rs\/snappy-|^msgpackr-extract$|^@napi-rs\/nice/;

registerHooks({
  resolve: (specifier, context, next) => {
    if (!binary.test(specifier)) return next(specifier, context);
    throw Object.assign(new Error(`Cannot find module '${specifier}'`), {
      code: "MODULE_NOT_FOUND",
    });
  },
});
