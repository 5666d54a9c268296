
import { clearInterval, monotonicMs, setInterval } from "../../../protocol/src/base/timers.ts";
import type { Terminal } from "./terminal.ts";
import { visible } from "./visible.ts";

const FIRST_MS = 1_000;
const REDRAW_MS = 200;
const LINE_EVERY_MS = 10_000;
/** A line that wraps can't be erased. */
const COLUMNS_MAX = 80;

/**
 * Shows progress once a command has run for a second: as one self-erasing line on a terminal, and
 * as a new line every 10 seconds elsewhere.
 */
export class Progress {
  private readonly terminal: Terminal;
  private readonly beganMs = monotonicMs();
  private readonly timer: NodeJS.Timeout;
  private what = "";
  private isDrawn = false;
  private toldMs = -Infinity;

  constructor(terminal: Terminal) {
    this.terminal = terminal;
    this.timer = setInterval(() => this.draw(), REDRAW_MS).unref();
  }

  tell(what: string): void {
    this.what = visible(what);
  }

  close(): void {
    clearInterval(this.timer);
    if (this.isDrawn) this.terminal.tell("\r\u001b[K");
  }

  private draw(): void {
    const nowMs = monotonicMs();
    if (nowMs - this.beganMs < FIRST_MS) return;
    const { isManned, columns } = this.terminal;
    if (isManned) {
      const line = this.what.slice(0, Math.min(columns, COLUMNS_MAX) - 1);
      this.terminal.tell(`\r\u001b[K${line}`);
      this.isDrawn = true;
    } else if (nowMs - this.toldMs >= LINE_EVERY_MS) {
      this.terminal.tell(`${this.what}\n`);
      this.toldMs = nowMs;
    }
  }
}
