// A topic's Messages tab.

export function MessagesTab(_: { readonly topic: string }) {
  return null;
}
