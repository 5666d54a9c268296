// Compiles and matches subscription patterns. The matcher follows all alternatives in parallel, one
// character at a time (Thompson 1968). Whatever a client sends, the time is bounded by the
// program's length times the text's. Only full matches count, as in Kafka's `TopicRegexResolver`.

import { placeIn, wordCharacters } from "./character-set.ts";
import { parsePattern } from "./parse.ts";
import type { Program } from "./program.ts";
import { compilePattern, Op } from "./program.ts";
import type { Place } from "./syntax.ts";
import { PatternError } from "./syntax.ts";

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
