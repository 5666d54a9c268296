/** Returns "1 record" or "2 records". */
export function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? "" : "s"}`;
}

/** Lists the first `max` names and counts the rest. */
export function namesInLine(names: readonly string[], max = 10): string {
  const rest = names.length - max;
  return rest <= 0 ? names.join(", ") : `${names.slice(0, max).join(", ")} and ${rest} more`;
}
