// Generates version 4 UUIDs (RFC 9562) that Kafka accepts as ids. Two values are reserved there: zero means "none", and the value 1
// is the metadata topic. An id that starts with '-' would look like an option on a command line.

import type { Uuid } from './brand.ts';
import { metadataTopicId, uuidFromBytes, zeroUuid } from './uuid.ts';

const bytes = new Uint8Array(16);
const view = new DataView(bytes.buffer);

/** `uint32` returns random numbers, uniform in [0, 2^32). */
export function randomUuid(uint32: () => number): Uuid {
  for (;;) {
    for (let at = 0; at < 16; at += 4) view.setUint32(at, uint32());
    view.setUint8(6, (view.getUint8(6) & 0x0f) | 0x40);
    view.setUint8(8, (view.getUint8(8) & 0x3f) | 0x80);
    const uuid = uuidFromBytes(bytes);
    if (!uuid.startsWith('-') && uuid !== zeroUuid && uuid !== metadataTopicId) return uuid;
  }
}
