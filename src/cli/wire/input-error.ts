// Reads the input of `gofka wire`: lines of text, or bytes as hex, base64, raw data, or a dump from
// xxd, hexdump, tcpdump or Wireshark.

export class InputError extends Error {
  override readonly name = "InputError";
}
