// Recognizes the names and addresses that only programs on this machine can reach.

export function isLoopback(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|::1)$/i.test(host);
}
