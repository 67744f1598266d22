// The codecs and checksums that the pure conversions use on Node.

import * as zlib from 'node:zlib';

import { crc32 } from '../../../common/base/hash/crc32.ts';
import { blockingCompression } from '../../../common/os/blocking-compression.ts';
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import type { ConversionTools } from '../../../common/port/record-converter.ts';

/** A native call has a fixed cost, so the tables are faster for shorter messages. */
const nativeBytesMin = 256;

export const nodeConversionTools: ConversionTools = {
  compression: blockingCompression,
  crc32: (bytes, start, end) =>
    end - start < nativeBytesMin ? crc32(bytes, start, end) : zlib.crc32(bytes.subarray(start, end)),
  crc32c: nodeCrc32c,
};
