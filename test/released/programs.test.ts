// TypeScript programs written for a released version still compile and run, and the files that
// users refer to by path still exist.

import { strict as assert } from "node:assert";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { after, before, describe, it } from "node:test";
import { Project } from "../support/installed-package.ts";
import { modules, recorded, recordedText, root } from "./recorded.ts";
import { compareTypes } from "./type-comparison.ts";

/** Types that were corrected on purpose: the old form, the new form, and the reason. */
const corrected: readonly (readonly [was: string, is: string, why: string])[] = [
  ["readonly lag: number;", "readonly lag: number | null;", "an unknown lag was reported as 0"],
];

let project: Project;
before(() => {
  project = new Project();
  for (const name of ["kafkajs", "@types"]) project.install(name);
});
after(() => project.remove());

const nodenext = { module: "nodenext", moduleResolution: "nodenext" };

/** The program with the imports that a user would write. */
const program = readFileSync(join(import.meta.dirname, "program.ts"), "utf8")
  .replaceAll("../../src/library/index.ts", "gofka")
  .replaceAll("../../src/library/testing.ts", "gofka/testing");

for (const [file, module] of Object.entries(modules)) {
  for (const [version, text] of recordedText(file)) {
    it(`programs that use the types of ${module} in ${version} compile`, () => {
      const types = corrected.reduce((all, [was, is]) => all.replaceAll(was, is), text);
      const { recordedTypes, comparison } = compareTypes(module, types);
      project.write("then.d.ts", recordedTypes);
      project.write("comparison.ts", comparison);
      const lib = ["es2024", "esnext.disposable"];
      const compiled = project.compile(["comparison.ts"], { ...nodenext, lib, types: ["node"] });
      assert.deepEqual(compiled, { status: 0, output: "" });
    });
  }
}

for (const [version, lines] of recorded("exports.txt")) {
  it(`import and require give the same exports as in ${version}`, () => {
    const script = `
      import { createRequire } from "node:module";
      const require = createRequire(import.meta.url);
      for (const line of ${JSON.stringify(lines)}) {
        const [module, name] = line.split(" ");
        const imported = (await import(module))[name];
        if (imported === undefined || imported !== require(module)[name]) console.log(line);
      }
    `;
    assert.deepEqual(project.runFile("exports.mjs", script), { status: 0, output: "" });
  });
}

for (const [version, text] of recordedText("types.txt").slice(0, 1)) {
  it(`the sample program uses all names of ${version}`, () => {
    const exported = text.replaceAll(/^type [^]*?;\n(?=\S)/gm, "");
    const member = /^(?:export (?:declare )?(?:type|class)| +(?:readonly |static |get )?) ?(\w+)/gm;
    const names = [...exported.matchAll(member)];
    const absent = names.map(([, name]) => name!).filter((name) => !program.includes(name));
    assert.deepEqual(absent, []);
  });
}

describe("a program written for the first version", () => {
  before(() => project.write("program.mts", program));

  it("compiles", () => {
    const options = { ...nodenext, types: ["node"], lib: ["es2024", "esnext.disposable"] };
    const compiled = project.compile(["program.mts"], { ...options, skipLibCheck: true });
    assert.deepEqual(compiled, { status: 0, output: "" });
  });

  it("runs", () => {
    const { status, output } = project.run(["--no-warnings", "program.mts"]);
    assert.equal(status, 0, output);
    assert.match(output, /^readers,Stable,consumer,classic$/m);
    assert.match(output, /^1 running 1,1,true,1\npaused stopped undefined\ndone$/m);
  });
});

describe("the command", () => {
  const command = ["node_modules/gofka/dist/main.js", "--version"];

  it("caches compiled code in the directory that the environment names", () => {
    for (const [name, folder] of [
      ["XDG_CACHE_HOME", "caches/gofka"],
      ["NODE_COMPILE_CACHE", "compiled"],
    ] as const) {
      const place = join(project.folder, folder);
      const value = name === "XDG_CACHE_HOME" ? dirname(place) : place;
      const unset = { XDG_CACHE_HOME: undefined, NODE_COMPILE_CACHE: undefined };
      const { status, output } = project.run(command, undefined, { ...unset, [name]: value });
      assert.equal(status, 0, output);
      assert.ok(existsSync(place), name);
    }
  });
});

for (const [version, paths] of recorded("paths.txt")) {
  it(`the documented paths of ${version} still exist`, () => {
    const installed = join(project.folder, "node_modules/gofka");
    const absent = paths.filter(
      (path) => !existsSync(join(path.startsWith("dist/") ? installed : root, path)),
    );
    assert.deepEqual(absent, []);
  });
}
