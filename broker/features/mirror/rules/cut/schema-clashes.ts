// A failback replaces the end of `_schemas` by that of the source cluster. If both ends have one id with different schemas, records and
// clients of this cluster would silently get the wrong schema. Ranges of ids make that rare, but two standbys cannot rule it out.

import type { KafkaRecord } from '../../../../../common/protocol/record.ts';
import { quoted } from '../../../registry/rules/refusal.ts';
import { isSameContent } from '../../../registry/rules/schema-content.ts';
import { decodeRecord, type PlacedVersion } from '../../../registry/rules/state/stored-entries.ts';
import { contextOf } from '../../../registry/rules/subject-names.ts';

const namedMax = 10;

const idOf = ({ subject, id }: PlacedVersion): string => `${contextOf(subject)} ${id}`;

/** Collects the versions that some records of `_schemas` add, and do not delete permanently. */
export class AddedVersions {
  readonly #decoder = new TextDecoder();
  readonly #byKey = new Map<string, PlacedVersion>();

  get all(): PlacedVersion[] {
    return [...this.#byKey.values()];
  }

  onRecord({ key, value, offset }: KafkaRecord): void {
    if (key === null) return;
    const decoder = this.#decoder;
    const entry = decodeRecord({ key: decoder.decode(key), value: value && decoder.decode(value) }, offset);
    if (entry.kind !== 'version') return;
    if (entry.value === undefined) this.#byKey.delete(entry.key);
    else this.#byKey.set(entry.key, entry.value);
  }
}

/** Takes the versions that both logs add after the cut. Returns the reason against the failback, or undefined if no id has two schemas. */
export function schemaClash(
  own: readonly PlacedVersion[],
  atSource: readonly PlacedVersion[],
): string | undefined {
  const theirs = new Map(atSource.map((version) => [idOf(version), version.content]));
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
