// A topic's History tab.

export function TopicHistoryTab(_: { readonly topic: string }) {
  return null;
}
