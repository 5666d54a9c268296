// Generates a TypeScript program that compiles only if a module is backward compatible with its
// recorded types: it accepts the same arguments, and its results keep their members.

const className = /^export declare class (\w+)(?:<([^>]*)>)?/gm;
const valueName = /^export declare (?:function|const) (\w+)/gm;
const typeName = /^export (?:declare )?(?:type|interface) (\w+)/gm;

/** The program imports `recordedTypes` as `./then.js`. */
export function compareTypes(
  module: string,
  types: string,
): { readonly recordedTypes: string; readonly comparison: string } {
  const classes = [...types.matchAll(className)].map(([, name = "", parameters]) => {
    const generics = parameters === undefined ? "" : `<${parameters}>`;
    const body = types.slice(types.search(new RegExp(`^export declare class ${name}\\b`, "m")));
    return { name, generics, isMade: /^[^}]*^ {2}constructor/m.test(body.split(/^}/m, 1)[0]!) };
  });
  const imported = classes.map(({ name }) => name).join(", ");
  const renamed = types
    .replaceAll(/^((?:export )?declare class \w+[^\n]*\{\n)([^]*?)^\}/gm, (_, head, body) => {
      return `${head}${withStrictMethods(body)}}`;
    })
    // Other references use the current class, because programs get their instances from the module.
    .replaceAll(/^export declare class (\w+)/gm, "export declare class Then$1");
  const lines = classes.flatMap(({ name, generics, isMade }) => [
    `export const take${name} = ${generics}(now: Now.${name}${generics}): Then.Then${name}${generics} => now;`,
    `export const statics${name} = (now: Members<typeof Now.${name}>): Members<typeof Then.Then${name}> => now;`,
    nothingLost(name, `Then.Then${name}${anything(generics)}`, `Now.${name}${anything(generics)}`),
    nothingLost(
      `${name}Statics`,
      `Members<typeof Then.Then${name}>`,
      `Members<typeof Now.${name}>`,
    ),
    ...(isMade ? makes(name) : []),
  ]);
  const values = [...types.matchAll(valueName)].flatMap(([, name]) => [
    `export const take${name} = (now: typeof Now.${name}): typeof Then.${name} => now;`,
    nothingLost(name!, `typeof Then.${name}`, `typeof Now.${name}`),
  ]);
  const names = [...types.matchAll(typeName)].map(([, name]) => name);
  return {
    recordedTypes: `import type { ${imported} } from "${module}";\n${renamed}`,
    comparison: `
      import * as Now from "${module}";
      import type * as Then from "./then.js";
      type Members<T> = { [K in keyof T as Exclude<K, "prototype">]: T[K] };
      ${lost}
      export type { ${[...new Set(names)].join(", ")} } from "${module}";
      ${[...lines, ...values].join("\n")}
    `,
  };
}

/**
 * Finds members, at any depth, that only `T` has. The compiler accepts a removed option unless it's
 * in an object literal at the call site.
 */
const lost = `
  type Same<T, N> = (<G>() => G extends T ? 1 : 2) extends <G>() => G extends N ? 1 : 2 ? true : false;
  type Keys<N> = N extends unknown ? keyof N : never;
  type Member<N, K> = N extends unknown ? (K extends keyof N ? N[K] : never) : never;
  type Leaf = string | number | bigint | boolean | symbol | null | undefined | Uint8Array | RegExp;
  // By position: two callbacks among the arguments would otherwise be compared with each other.
  type LostArguments<A extends unknown[], B extends unknown[]> =
    { [I in keyof A]-?: Lost<A[I], I extends keyof B ? B[I] : B[number]> }[number];
  type Lost<T, N> =
    Same<T, N> extends true ? never
    : T extends Leaf ? never
    : T extends (...given: infer A) => infer R
      ? Extract<N, Function> extends (...given: infer B) => infer S ? LostArguments<A, B> | Lost<R, S> : never
    : T extends Promise<infer P> ? Lost<P, Awaited<N>>
    : T extends readonly (infer E)[] ? Lost<E, Extract<N, readonly unknown[]>[number]>
    : { [K in keyof T]-?: K extends Keys<N> ? Lost<T[K], Member<N, K>> : K }[keyof T];
`;

function nothingLost(name: string, then: string, now: string): string {
  return `export const lost${name} = (lost: Lost<${then}, ${now}>): never => lost;`;
}

function makes(name: string): readonly string[] {
  const [then, now] = [`typeof Then.Then${name}`, `typeof Now.${name}`].map(
    (each) => `ConstructorParameters<${each}>`,
  );
  return [
    `export const make${name} = (...given: ${then}) => new Now.${name}(...given);`,
    nothingLost(`${name}Options`, then!, now!),
  ];
}

function anything(generics: string): string {
  return generics.replaceAll(/\w+/g, "unknown");
}

/** The compiler checks method parameters bivariantly, but function properties strictly. */
function withStrictMethods(body: string): string {
  const kept: string[] = [];
  const methods = new Map<string, string[]>();
  for (const member of body.split(/\n(?= {2}[^ }])/)) {
    const [, name, signature] = /^ +((?:static )?(?:\w+|\[[\w.]+\]))([<(][^]*)$/.exec(member) ?? [];
    if (name === undefined || signature === undefined || name === "constructor") {
      kept.push(member.trimEnd());
    } else {
      methods.set(name, [...(methods.get(name) ?? []), signature.trimEnd()]);
    }
  }
  const strict = [...methods].map(
    ([name, signatures]) => `  ${name}: { ${signatures.join(" ")} };`,
  );
  return `${[...kept, ...strict].join("\n")}\n`;
}
