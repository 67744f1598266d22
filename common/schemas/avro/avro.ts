/** The codec of an Avro schema. */
import type { Codec, SchemaCompiler } from '../codec.ts';
import { decodeAvro } from './decoder.ts';
import { encodeAvro } from './encoder.ts';
import { parseAvro } from './schema.ts';

export const compileAvro: SchemaCompiler = (text, references) => {
  const type = parseAvro(text, references);
  const codec: Codec = {
    name: type.name,
    decode: (payload) => decodeAvro(type, payload),
    encode: (json) => encodeAvro(type, json),
  };
  return { messages: new Map(), codec: () => codec };
};
