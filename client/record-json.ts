/**
 * A record as the JSON that `caudal produce --format json` reads. JSON cannot contain bytes that are not UTF-8, so they are encoded as
 * base64 in a different field (`keyBase64`, `valueBase64`).
 */
import { withLongs } from '../common/base/long.ts';
import { exactTimestamp, type KafkaRecord } from '../common/protocol/record.ts';

export interface RecordWithPlace {
  readonly topic: string;
  readonly partition: number;
  readonly record: KafkaRecord;
  /** Only for a record of a share group. */
  readonly deliveryCount?: number;
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Decodes UTF-8. Returns undefined for invalid bytes. */
function textOf(bytes: Uint8Array): string | undefined {
  try {
    return utf8.decode(bytes);
  } catch {
    return undefined;
  }
}

/** The result has no line feed. */
export function recordJson(
  { topic, partition, record, deliveryCount }: RecordWithPlace,
  toBase64: (bytes: Uint8Array) => string,
): string {
  const field = (name: string, bytes: Uint8Array | null): Record<string, string | null> => {
    if (bytes === null) return { [name]: null };
    const text = textOf(bytes);
    return text === undefined ? { [`${name}Base64`]: toBase64(bytes) } : { [name]: text };
  };
  const envelope = {
    topic,
    partition,
    offset: record.offset,
    timestamp: exactTimestamp(record),
    deliveryCount,
    ...field('key', record.key),
    ...field('value', record.value),
    headers: record.headers.map(({ key, value }) => ({ key, ...field('value', value) })),
  };
  return JSON.stringify(envelope, record.largeTimestamp === undefined ? undefined : withLongs);
}
