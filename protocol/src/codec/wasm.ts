// Loads the codecs' WebAssembly modules. Node's type definitions don't include WebAssembly.

export type WasmMemory = { readonly buffer: ArrayBuffer; grow(pages: number): number };

type WebAssemblyApi = {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { readonly exports: unknown };
};

/** Returns a function that creates instances. The module is compiled on the first call. */
export function wasmInstances<Exports>(base64: string): () => Exports {
  let module: object | undefined;
  return () => {
    const { Module, Instance } = (globalThis as unknown as { WebAssembly: WebAssemblyApi })
      .WebAssembly;
    module ??= new Module(Buffer.from(base64, "base64"));
    return new Instance(module).exports as Exports;
  };
}
