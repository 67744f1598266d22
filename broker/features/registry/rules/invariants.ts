// Asserts the invariants of docs/internals/registry.md on the records of a decision. It decodes them as every broker will, so it also
// finds a record that means something else than the decision did. It asserts nothing about stored records: other registries write them too.

import { assert } from '../../../../common/base/assert.ts';
import type { RegistryChange } from './changes.ts';
import type { RegistryRecord } from './records.ts';
import type { RegistryState } from './registry-state.ts';
import { decodeRecord, type PlacedVersion } from './state/stored-entries.ts';
import { isLive, type StoredVersion } from './state/stored-subject.ts';
import { contextOf, qualified } from './subject-names.ts';

function assertNewVersion(state: RegistryState, added: PlacedVersion, isImport: boolean): void {
  const context = contextOf(added.subject);
  const known = state.schema(context, added.id);
  assert(
    known === undefined ? isImport || added.id > state.highestId(context) : known.text === added.content.text,
    'no id is assigned twice',
  );
  const highest = state.subject(added.subject)?.versions.at(-1)?.version ?? 0;
  assert(isImport || added.version > highest, 'a new version follows all versions that its check has seen');
  for (const { subject, version } of added.content.references) {
    const target = state.subject(qualified(subject, context))?.version(version);
    assert(
      target !== undefined && (isImport || isLive(target)),
      'only an import refers to a deleted version',
    );
  }
}

function assertSoftDeletion(state: RegistryState, old: StoredVersion | undefined): void {
  assert(old !== undefined, 'only a stored version is soft-deleted');
  for (const referrer of state.referrers(old))
    assert(!isLive(referrer), 'no version is deleted while a live one refers to it');
}

export function assertInvariants(
  state: RegistryState,
  change: RegistryChange,
  records: readonly RegistryRecord[],
): void {
  for (const record of records) {
    const entry = decodeRecord(record, 0);
    assert(entry.kind !== 'damaged' && entry.kind !== 'ignored', 'each written record can be read');
    if (entry.kind === 'highestId' || entry.kind === 'skippedIds') continue;
    // Compaction compares the bytes of keys. Only a tombstone may have the spelling of another registry.
    const isReadBack = entry.key === record.key && entry.value !== undefined;
    assert(record.value === null || isReadBack, 'a value is written under the one spelling of its key');
    if (entry.kind !== 'version') continue;

    const old = state.subject(entry.name)?.version(entry.version);
    if (entry.value === undefined) {
      assert(old !== undefined && !isLive(old), 'only a soft-deleted version is removed');
      continue;
    }
    assert(old === undefined || old.schema.id === entry.value.id, 'a version keeps its id');
    if (change.kind === 'register') assertNewVersion(state, entry.value, change.id !== undefined);
    else assertSoftDeletion(state, old);
  }
}
