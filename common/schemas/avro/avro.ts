/** The codec of an Avro schema. */
import type { Codec, SchemaCompiler } from '../codec.ts';
import { inTime } from '../limits.ts';
import { decodeAvro } from './decoder.ts';
import { encodeAvro } from './encoder.ts';
import { parseAvro } from './schema.ts';

export const compileAvro: SchemaCompiler = (text, references) => {
  const type = parseAvro(text, references);
  const codec: Codec = {
    name: type.name,
    decode: (payload) => decodeAvro(type, payload),
    // Each value may be compared with each branch of a union, or with each symbol of an enum.
    encode: (json) => inTime(() => encodeAvro(type, json)),
  };
  return { messages: new Map(), codec: () => codec };
};
