// Recognizes a Produce request with acks=0 from the start of its frame, without decoding its records.

import type { Frame } from '../../../common/peer/frame-assembler.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import { Reader } from '../../../common/protocol/reader.ts';

const transactionalIdVersion = 3;

/** False for an invalid frame too, which is reported when it has its turn. */
export function isUnansweredProduce({ bytes, start, end }: Frame): boolean {
  const reader = new Reader(bytes, start, end);
  try {
    if (reader.int16() !== produceApi.key) return false;
    const version = reader.int16();
    reader.int32(); // correlation id
    reader.stringOrNull(); // client id
    if (version >= produceApi.flexibleVersion) {
      reader.skipTags();
      reader.compactStringOrNull();
    } else if (version >= transactionalIdVersion) reader.stringOrNull();
    return reader.int16() === 0;
  } catch (error) {
    if (error instanceof ProtocolError) return false;
    throw error;
  }
}
