// Gofka side of the codec benchmark: the codecs compiled from the message declarations.

import { FetchResponse } from "../../protocol/src/kafka/messages/01-fetch.ts";
import { MetadataResponse } from "../../protocol/src/kafka/messages/03-metadata.ts";
import { ProduceRequest } from "../../protocol/src/kafka/messages/00-produce.ts";
import type { Message, Shape } from "../../protocol/src/kafka/schema.ts";
import { Reader, Writer } from "../../protocol/src/kafka/wire.ts";
import type { Side } from "./messages.ts";

function codecOf<S extends Shape>(message: Message<S>, version: number): Side["produce"] {
  const codec = message.at(version);
  return {
    decode: (bytes) => codec.decodeWhole(new Reader(bytes)),
    encode(value) {
      const writer = new Writer();
      codec.encode(writer, value);
      return writer.finishChunks();
    },
  };
}

export const side: Side = {
  produce: codecOf(ProduceRequest, 9),
  fetch: codecOf(FetchResponse, 12),
  metadata: codecOf(MetadataResponse, 12),
};
