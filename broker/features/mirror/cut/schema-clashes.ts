// A failback replaces the end of `_schemas` by that of the source cluster. If both ends have one id with different schemas, records and
// clients of this cluster would silently get the wrong schema. Lanes of ids make that rare, but two standbys cannot rule it out.

import type { KafkaRecord } from '../../../../common/protocol/record.ts';
import { quoted } from '../../registry/rules/refusal.ts';
import { isSameContent } from '../../registry/rules/schema-content.ts';
import { decodeRecord, type PlacedVersion } from '../../registry/rules/state/stored-entries.ts';
import { contextOf } from '../../registry/rules/subject-names.ts';

const namedMax = 10;

const idOf = ({ subject, id }: PlacedVersion): string => `${contextOf(subject)} ${id}`;

/** Returns the versions that these records add, and do not delete permanently. */
async function versionsIn(records: AsyncIterable<KafkaRecord>): Promise<PlacedVersion[]> {
  const decoder = new TextDecoder();
  const versions = new Map<string, PlacedVersion>();
  for await (const { key, value, offset } of records) {
    if (key === null) continue;
    const entry = decodeRecord({ key: decoder.decode(key), value: value && decoder.decode(value) }, offset);
    if (entry.kind !== 'version') continue;
    if (entry.value === undefined) versions.delete(entry.key);
    else versions.set(entry.key, entry.value);
  }
  return [...versions.values()];
}

/** Takes the records of both logs from the cut on. Returns the reason against the failback, or undefined if no id has two schemas. */
export async function schemaClash(
  local: AsyncIterable<KafkaRecord>,
  source: AsyncIterable<KafkaRecord>,
): Promise<string | undefined> {
  const own = await versionsIn(local);
  if (own.length === 0) return undefined;
  const theirs = new Map((await versionsIn(source)).map((version) => [idOf(version), version.content]));
  const clashes = own.filter((one) => !isSameContent(one.content, theirs.get(idOf(one)) ?? one.content));
  if (clashes.length === 0) return undefined;
  const names = clashes
    .slice(0, namedMax)
    .map(({ id, subject, version }) => `${id} (${quoted(subject)}, version ${version})`);
  const more = clashes.length > namedMax ? ` and ${clashes.length - namedMax} more` : '';
  return (
    `The source cluster has another schema for these ids: ${names.join(', ')}${more}. ` +
    'Records of this cluster with these ids would be read with the wrong schema. Export them as decoded values, and stop the clients that use these ids. ' +
    'Then delete these versions here permanently, or add _schemas to topics.exclude.'
  );
}
