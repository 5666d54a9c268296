// Numbers of questions to other nodes, by which their answers are known. One that was asked by a process which has ended
// since may be answered to the next one of that node, and must not be taken there for the answer to another question: so
// each process begins to count somewhere else.

/** So many questions lie between two beginnings at the least. */
const APART = 2 ** 16;

export function firstQuestion({ uint32 }: { readonly uint32: () => number }): number {
  return uint32() * APART + 1;
}
