// Deletes versions, subjects and contexts. A soft deletion hides a version, but its id is still served. A permanent deletion needs a soft
// one first, and writes tombstones.
//
// - No version is deleted while a live version refers to it.
// - The highest id is stored before a tombstone, because compaction may then remove the last record with that id.

import { accepted, type RegistryDecision, type VersionDeletion } from '../changes.ts';
import {
  contextKey,
  highestIdRecord,
  scopeKey,
  subjectDeletionRecord,
  versionKey,
  versionRecord,
  type RegistryRecord,
} from '../records.ts';
import { quoted, RegistryRefusal } from '../refusal.ts';
import type { RegistryState } from '../registry-state.ts';
import { isLive, placedVersionOf, type StoredSubject, type StoredVersion } from '../state/stored-subject.ts';
import { contextOf, defaultContext, isContextScope, scopeOfContext } from '../subject-names.ts';
import { checkWritable } from './scopes.ts';
import { findVersion, selectSubject, selectVersion } from './selection.ts';

/** Limits the keys of one batch of tombstones. A character has at most three bytes. */
export const batchCharactersMax = 200_000;

/**
 * Refuses if a live version refers to `target`, unless that version is in the subject `deletedWith`, which is deleted too. The message
 * names no referrer, because the caller may have no right to know it.
 */
function checkUnreferenced(state: RegistryState, target: StoredVersion, deletedWith?: StoredSubject): void {
  for (const referrer of state.referrers(target)) {
    if (!isLive(referrer) || referrer.subject === deletedWith) continue;
    throw new RegistryRefusal(
      'referenceExists',
      `A live schema has a reference to version ${target.version} of ${quoted(target.subject.name)}. Delete that schema first: the path referencedby of this version lists its id.`,
    );
  }
}

function highestIdOf(state: RegistryState, subject: string): RegistryRecord {
  const context = contextOf(subject);
  return highestIdRecord(context, state.highestId(context));
}

const deletionTombstones = (state: RegistryState, subject: StoredSubject): RegistryRecord[] =>
  subject.deletion === undefined ? [] : state.tombstones(scopeKey('DELETE_SUBJECT', subject.name));

const settingTombstones = (state: RegistryState, scope: string): RegistryRecord[] => [
  ...(state.configs.has(scope) ? state.tombstones(scopeKey('CONFIG', scope)) : []),
  ...(state.modes.has(scope) ? state.tombstones(scopeKey('MODE', scope)) : []),
];

/** For a soft deletion, `latest` is the latest live version. For a permanent one, it is the highest stored version. */
function versionToDelete(state: RegistryState, deletion: VersionDeletion): StoredVersion {
  const { subject: name, version, isPermanent } = deletion;
  const target =
    findVersion(state.subject(name), version, isPermanent) ?? selectVersion(state, name, version, true);
  const described = `Version ${target.version} of ${quoted(name)}`;
  if (isPermanent && isLive(target))
    throw new RegistryRefusal(
      'versionNotSoftDeleted',
      `${described} is live. Delete it without permanent=true first.`,
    );
  if (!isPermanent && !isLive(target))
    throw new RegistryRefusal(
      'versionSoftDeleted',
      `${described} is already soft-deleted. Add permanent=true to remove it.`,
    );
  return target;
}

export function deleteVersion(state: RegistryState, deletion: VersionDeletion): RegistryDecision {
  checkWritable(state, deletion.subject);
  const target = versionToDelete(state, deletion);
  const { subject, version } = target;
  checkUnreferenced(state, target);
  if (!deletion.isPermanent)
    return accepted([versionRecord({ ...placedVersionOf(target), isDeleted: true })], version);
  const records = [highestIdOf(state, subject.name), ...state.tombstones(versionKey(subject.name, version))];
  if (subject.versions.length === 1) records.push(...deletionTombstones(state, subject));
  return accepted(records, version);
}

function subjectToDelete(state: RegistryState, name: string, isPermanent: boolean): StoredSubject {
  const subject = selectSubject(state, name, true);
  const described = `The subject ${quoted(name)}`;
  if (isPermanent && subject.latest !== undefined)
    throw new RegistryRefusal(
      'subjectNotSoftDeleted',
      `${described} is live. Delete it without permanent=true first.`,
    );
  if (!isPermanent && subject.latest === undefined)
    throw new RegistryRefusal(
      'subjectSoftDeleted',
      `${described} is already soft-deleted. Add permanent=true to remove it.`,
    );
  return subject;
}

export function deleteSubject(state: RegistryState, name: string, isPermanent: boolean): RegistryDecision {
  checkWritable(state, name);
  const subject = subjectToDelete(state, name, isPermanent);
  const targets = isPermanent ? subject.versions : subject.versions.filter(isLive);

  const numbers = targets.map(({ version }) => version);
  if (!isPermanent) {
    for (const target of targets) checkUnreferenced(state, target, subject);
    // The record replaces that of an earlier deletion, so it must cover the soft-deleted versions too.
    return accepted([subjectDeletionRecord(name, subject.versions.at(-1)!.version)], numbers);
  }

  const records = [highestIdOf(state, name)];
  let characters = 0;
  for (const target of targets.toReversed()) {
    if (characters > batchCharactersMax)
      return { records, response: { kind: 'partial', response: { status: 200, body: numbers } } };
    checkUnreferenced(state, target, subject);
    for (const tombstone of state.tombstones(versionKey(name, target.version))) {
      records.push(tombstone);
      characters += tombstone.key.length;
    }
  }
  // The empty subject has the name of its context, whose settings must stay.
  const settings = isContextScope(name) ? [] : settingTombstones(state, name);
  return accepted([...records, ...deletionTombstones(state, subject), ...settings], numbers);
}

export function deleteContext(state: RegistryState, context: string): RegistryDecision {
  if (context === defaultContext)
    throw new RegistryRefusal('operationNotPermitted', 'The default context cannot be deleted.');
  if (state.hasSchemasIn(context))
    throw new RegistryRefusal(
      'contextNotEmpty',
      `The context ${quoted(context)} has subjects. Delete them with permanent=true first.`,
    );
  const scope = scopeOfContext(context);
  checkWritable(state, scope);
  const records = state.hasContext(context) ? state.tombstones(contextKey(context)) : [];
  return { records, response: { kind: 'answered', response: { status: 204, body: undefined } } };
}
