/** Builds keys and values in Confluent's wire format. */
import type { RecordHeader } from '../../../common/protocol/record.ts';

/** Byte 0, the schema id, and the content. */
export function withId(id: number, content: string | readonly number[] = [2]): Uint8Array {
  const prefix = Buffer.alloc(5);
  prefix.writeInt32BE(id, 1);
  return Buffer.concat([prefix, typeof content === 'string' ? Buffer.from(content) : Buffer.from(content)]);
}

/** `rest` has the message indexes of Protobuf. */
export const guidHeader = (guid: string, field = 'value', rest: readonly number[] = []): RecordHeader => ({
  key: `__${field}_schema_id`,
  value: Buffer.concat([Buffer.of(1), Buffer.from(guid.replaceAll('-', ''), 'hex'), Buffer.from(rest)]),
});
