// The strip at the foot of every page, on which the user picks a moment.

export function Timeline() {
  return null;
}
