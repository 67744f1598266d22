/** The responses and the records of a group coordinator as text, for the comparisons with the recorded answers of Apache Kafka. */
import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import type { StoredRecord } from '../../../broker/core/group/group-records.ts';
import { coordinatorPartition } from '../../../broker/host/coordinator/coordinator-partition.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import type { WireClient } from '../../support/wire/client.ts';
import { readRecord, writeRecordKey, writeRecordValue } from '../../../broker/core/group/group-codec.ts';

const whole = {
  depth: null,
  maxArrayLength: null,
  maxStringLength: null,
  breakLength: Number.POSITIVE_INFINITY,
  compact: true,
  sorted: true,
};

/** Prints each step of a conversation in one line. */
export const printLines = (lines: readonly unknown[]): string =>
  lines.map((line) => inspect(line, whole)).join('\n');

const hex = (bytes: Uint8Array | null): string => (bytes === null ? '-' : Buffer.from(bytes).toString('hex'));

/** Reads the partition of `__consumer_offsets` that has the group. A line has the key and the value of a record in hex. */
export async function recordsBeside(
  client: WireClient,
  groupId: string,
  partitionCount: number,
): Promise<string> {
  const records = await client.readAll(
    '__consumer_offsets',
    0,
    coordinatorPartition(groupId, partitionCount),
  );
  return records.map(({ key, value }) => `${hex(key)} ${hex(value)}`).join('\n');
}

/** Decodes such lines. Each record must have the same bytes when it is written again. */
export function decodeAll(lines: string): StoredRecord[] {
  return lines.split('\n').map((line) => {
    const [key, value] = line.split(' ').map((word) => (word === '-' ? null : Buffer.from(word, 'hex')));
    const record = readRecord(key!, value ?? null);
    assert(record !== undefined, 'a record of unknown type');
    // The 64-bit hash does not fit a number. It is only compared with itself.
    if (record.value === null || !('metadataHash' in record.value)) assert.equal(encode(record), line);
    return record;
  });
}

function encode(record: StoredRecord): string {
  const key = new Writer();
  const value = new Writer();
  writeRecordKey(key, record);
  const hasValue = writeRecordValue(value, record);
  return `${hex(key.toBytes())} ${hex(hasValue ? value.toBytes() : null)}`;
}
