import { Complaint, notUnderstood } from "./exit-codes.ts";
import type { Given } from "./given.ts";
import type { Terminal } from "./terminal.ts";
import { visibleLines } from "./visible.ts";

/** Asks before an irreversible action. Throws unless the user agrees or passed `--yes`. */
export async function confirm(terminal: Terminal, given: Given, what: string): Promise<void> {
  if (given.has("--yes")) return;
  terminal.tell(`${visibleLines(what)}\n`);
  if (!terminal.isManned) {
    throw notUnderstood("nobody is there to be asked, so this needs --yes; nothing has been done");
  }
  const said = await terminal.ask("Go on? [y/N] ");
  if (!/^y(?:es)?$/i.test(said.trim())) throw new Complaint("nothing has been done");
}
