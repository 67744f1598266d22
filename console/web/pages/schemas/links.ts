/** The address of the page of a schema id. */
import type { TopicRecord } from '../../../api/records.ts';
import { path, withQuery } from '../../data/api.ts';

/** Each context of a registry counts its own ids, and `subject` selects the context. */
export const schemaIdAddress = (id: number | string, subject: string): string =>
  withQuery(path`/schema-ids/${id}`, { subject });

/** Returns undefined if that part is not decoded. A dead letter has the schema of the topic that it came from. */
export function schemaAddressOf(
  topic: string,
  record: TopicRecord,
  part: 'key' | 'value',
): string | undefined {
  const id = record[part]?.schema?.id ?? record[part]?.schema?.guid;
  const origin = record.headers.findLast(({ key }) => key === '__dlq.errors.topic')?.value?.text ?? topic;
  return id === undefined ? undefined : schemaIdAddress(id, `${origin}-${part}`);
}
