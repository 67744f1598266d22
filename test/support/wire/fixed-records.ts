/** Records with a fixed timestamp, so that two clusters can get the same ones. */
import type { KafkaRecord } from '../../../common/protocol/record.ts';
import { record } from './batch.ts';
import type { TopicSpec } from './requests.ts';

export const fixedRecord = (
  key: string | null,
  value: string | null,
  fields: Partial<KafkaRecord> = {},
): KafkaRecord => record(value, { key: key === null ? null : Buffer.from(key), timestamp: 1_000, ...fields });

/** The records with the keys `key-FROM` to before `key-TO`. */
export const numberedRecords = (from: number, to: number): KafkaRecord[] =>
  Array.from({ length: to - from }, (_, at) => fixedRecord(`key-${from + at}`, `value-${from + at}`));

/** A topic for these records needs no retention by time, because they are from 1970. */
export const unexpiring = (spec: TopicSpec = {}): TopicSpec => ({
  ...spec,
  configs: { 'retention.ms': '-1', ...spec.configs },
});
