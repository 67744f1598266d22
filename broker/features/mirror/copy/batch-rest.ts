// Cuts off the part of a source batch that the local log has already. Such a batch is rare: the source cluster has regrouped its messages,
// or a mirror has joined messages of the formats 0 and 1 that it had copied in part.

import { openBatch, splitBatches } from '../../../../client/batch-decoder.ts';
import { compressionCodec } from '../../../../common/port/compression.ts';
import { encodeRecords } from '../../../../common/protocol/record.ts';
import { batchCodec, buildBatch, crcStart, setBatchCrc } from '../../../../common/protocol/record-batch.ts';
import { sequenceAdd } from '../../../core/partition/producer-state.ts';
import type { MirrorCopyPorts } from './copy-context.ts';

/** Returns a batch with the offsets of the checked `batch` from `from` on. `name` is the partition. Rejects with CorruptBatchError. */
export async function restOfBatch(
  batch: Uint8Array,
  from: number,
  name: string,
  { crc32c, compression }: Pick<MirrorCopyPorts, 'crc32c' | 'compression'>,
): Promise<Uint8Array> {
  const whole = splitBatches(batch, name, crc32c)[0]!;
  const records = [...(await openBatch(whole, name, compression))].filter(({ offset }) => offset >= from);
  const { baseOffset, baseSequence, baseTimestamp } = whole.header;
  const plain = encodeRecords(records, { offset: from, timestamp: baseTimestamp });
  const codec = batchCodec(batch, 0);
  const header = {
    ...whole.header,
    baseOffset: from,
    lastOffsetDelta: whole.lastOffset - from,
    baseSequence: baseSequence < 0 ? baseSequence : sequenceAdd(baseSequence, from - baseOffset),
    recordsCount: records.length,
  };
  const rest = buildBatch(
    header,
    codec === compressionCodec.none ? plain : await compression.compress(codec, plain),
  );
  setBatchCrc(rest, 0, crc32c(rest, crcStart, rest.length));
  return rest;
}
