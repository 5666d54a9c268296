// Compiles and matches subscription patterns. The matcher follows all alternatives in parallel, one
// character at a time (Thompson 1968). Whatever a client sends, the time is bounded by the
// program's length times the text's. Only full matches count, as in Kafka's `TopicRegexResolver`.

import { assert } from "../../../protocol/src/base/assert.ts";
import type { CharacterSet } from "./character-set.ts";
import { placeIn, wordCharacters } from "./character-set.ts";
import type { Node, Place } from "./parse.ts";
import { parsePattern, PatternError } from "./parse.ts";

export class NamePattern {
  readonly #program: Program;
  /** The threads for the current character and for the next. */
  #now: Threads;
  #then: Threads;

  private constructor(program: Program) {
    this.#program = program;
    this.#now = new Threads(program);
    this.#then = new Threads(program);
  }

  /** Returns the pattern, or RE2's error message. */
  static compile(text: string): NamePattern | { readonly problem: string } {
    try {
      return new NamePattern(compilePattern(parsePattern(text)));
    } catch (error) {
      if (error instanceof PatternError) return { problem: error.message };
      throw error;
    }
  }

  matches(text: string): boolean {
    this.#now.clear();
    this.#now.add(this.#program.start, text, 0);
    for (let at = 0; at < text.length; at++) {
      if (this.#now.count === 0) return false;
      this.#then.clear();
      const place = placeIn(text.charCodeAt(at));
      for (let i = 0; i < this.#now.count; i++) {
        const instruction = this.#program.instructions[this.#now.waiting[i]!]!;
        if (instruction.op === Op.SET && instruction.set[place] === 1) {
          this.#then.add(instruction.next, text, at + 1);
        }
      }
      [this.#now, this.#then] = [this.#then, this.#now];
    }
    return this.#now.hasMatch;
  }
}

/**
 * The instructions waiting for a character, including all those reachable without consuming one.
 */
class Threads {
  count = 0;
  hasMatch = false;
  readonly waiting: Int32Array;
  readonly #program: Program;
  /** The round in which each instruction was last reached. */
  readonly #reached: Int32Array;
  readonly #pending: number[] = [];
  #round = 0;

  constructor(program: Program) {
    this.#program = program;
    this.waiting = new Int32Array(program.instructions.length);
    this.#reached = new Int32Array(program.instructions.length);
  }

  clear(): void {
    this.count = 0;
    this.hasMatch = false;
    this.#round++;
  }

  add(start: number, text: string, at: number): void {
    this.#pending.push(start);
    for (let index = this.#pending.pop(); index !== undefined; index = this.#pending.pop()) {
      if (this.#reached[index] === this.#round) continue;
      this.#reached[index] = this.#round;
      const instruction = this.#program.instructions[index]!;
      switch (instruction.op) {
        case Op.SET:
          this.waiting[this.count++] = index;
          break;
        case Op.SPLIT:
          this.#pending.push(instruction.other, instruction.next);
          break;
        case Op.PLACE:
          if (isAt(instruction.place, text, at)) this.#pending.push(instruction.next);
          break;
        case Op.MATCH:
          this.hasMatch = true;
          break;
      }
    }
  }
}

function isAt(place: Place, text: string, at: number): boolean {
  switch (place) {
    case "start":
      return at === 0;
    case "end":
      return at === text.length;
    case "wordEdge":
      return isWord(text, at - 1) !== isWord(text, at);
    case "noWordEdge":
      return isWord(text, at - 1) === isWord(text, at);
  }
}

function isWord(text: string, at: number): boolean {
  return at >= 0 && at < text.length && wordCharacters[text.charCodeAt(at)] === 1;
}

// ------------------------------------------------------------ compiling (Thompson's construction)

/** Larger programs are rejected. At this size, matching 10,000 topics takes under a second. */
const MAX_INSTRUCTIONS = 2000;

const Op = { SET: 0, SPLIT: 1, PLACE: 2, MATCH: 3 } as const;

type Instruction =
  | { readonly op: typeof Op.SET; readonly set: CharacterSet; next: number }
  /** Continues at both targets. */
  | { readonly op: typeof Op.SPLIT; next: number; other: number }
  | { readonly op: typeof Op.PLACE; readonly place: Place; next: number }
  | { readonly op: typeof Op.MATCH };

type Program = { readonly instructions: readonly Instruction[]; readonly start: number };

/** Throws a PatternError if the pattern is too large. */
function compilePattern(node: Node): Program {
  const assembler = new Assembler();
  const match = assembler.add({ op: Op.MATCH });
  const start = assembler.emit(node, match);
  return { instructions: assembler.instructions, start };
}

/** Emits back to front: each part takes its successor's index, and returns its own. */
class Assembler {
  readonly instructions: Instruction[] = [];

  add(instruction: Instruction): number {
    if (this.instructions.length >= MAX_INSTRUCTIONS) {
      throw new PatternError("expression is too large");
    }
    this.instructions.push(instruction);
    return this.instructions.length - 1;
  }

  emit(node: Node, next: number): number {
    switch (node.kind) {
      case "set":
        return this.add({ op: Op.SET, set: node.set, next });
      case "place":
        return this.add({ op: Op.PLACE, place: node.place, next });
      case "sequence":
        return node.items.reduceRight((after, item) => this.emit(item, after), next);
      case "choice":
        return node.items
          .map((item) => this.emit(item, next))
          .reduceRight((other, start) => this.add({ op: Op.SPLIT, next: start, other }));
      case "repeat":
        return this.#repeat(node.item, node.least, node.most, next);
    }
  }

  #repeat(item: Node, least: number, most: number, next: number): number {
    let start = next;
    if (most === Infinity) {
      const loop = this.add({ op: Op.SPLIT, next, other: next });
      const body = this.emit(item, loop);
      const split = this.instructions[loop]!;
      assert(split.op === Op.SPLIT, "a loop must start with a split");
      split.other = body;
      start = loop;
    } else {
      // Optional repetitions nest: x{0,2} becomes (x(x)?)?.
      for (let i = least; i < most; i++) {
        start = this.add({ op: Op.SPLIT, next, other: this.emit(item, start) });
      }
    }
    for (let i = 0; i < least; i++) start = this.emit(item, start);
    return start;
  }
}
