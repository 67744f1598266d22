/**
 * The codec of an Avro schema. Confluent's serializers have one exception to Avro's encoding: if the whole schema is `bytes`, with or
 * without a logical type, the payload has no length in front.
 */
import { largeVarlongBytes } from '../../base/long.ts';
import type { Codec, SchemaCompiler } from '../codec.ts';
import { avroSample } from '../samples/avro.ts';
import { VarintReader } from '../varint.ts';
import { checkAvro, decodeAvro } from './decoder.ts';
import { encodeAvro } from './encoder.ts';
import { parseAvro } from './parser.ts';

const withLength = (bytes: Uint8Array): Uint8Array => Buffer.concat([largeVarlongBytes(bytes.length), bytes]);
const withoutLength = (bytes: Uint8Array): Uint8Array => new VarintReader(bytes).sized();

export const compileAvro: SchemaCompiler = (text, references) => {
  const { type } = parseAvro(text, references);
  const isRaw = type.kind === 'bytes';
  const codec: Codec = {
    name: type.name,
    decode: (payload) => decodeAvro(type, isRaw ? withLength(payload) : payload),
    check: (payload) => checkAvro(type, isRaw ? withLength(payload) : payload),
    encode: (json) => (isRaw ? withoutLength(encodeAvro(type, json)) : encodeAvro(type, json)),
    sample: () => avroSample(type),
  };
  return { messages: new Map(), codec: () => codec };
};
