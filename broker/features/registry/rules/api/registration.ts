// Stores a new version, and assigns its id.
//
// - An id never gets other content. A new id is higher than all ids that its context ever had.
// - A version is stored only if the versions, the config and the references are still those that its checks have read.
// - A number of a version is not used again while that version is stored, even if it is soft-deleted.
//
// A change with an `id` is an *import*: it brings its id from another registry, and is not checked for compatibility.

import type { WallMs } from '../../../../../common/base/brand.ts';
import { accepted, type CheckedState, type NewVersion, type RegistryDecision } from '../changes.ts';
import { type IdRange, nextIdAfter } from '../id-ranges.ts';
import { contextRecord, highestIdRecord, versionRecord } from '../records.ts';
import { quoted, RegistryRefusal } from '../refusal.ts';
import { registryLimits } from '../registry-limits.ts';
import type { RegistryState } from '../registry-state.ts';
import {
  distinctGuidOf,
  guidOf,
  isSameContent,
  isSameJson,
  utf8Length,
  type SchemaContent,
} from '../schema-content.ts';
import { isLive } from '../state/stored-subject.ts';
import { checkSubjectName, contextOf } from '../subject-names.ts';
import { checkRoom } from './capacity.ts';
import { hasSameContract, nextVersionOf, versionsToCompare } from './proposals.ts';
import { checkReferenceNames, checkReferenceTargets, resolveReferences } from './references.ts';
import { checkWritable, configInScope, modeInScope } from './scopes.ts';
import { registeredJson, schemaJson } from './response-json.ts';

const outdated: RegistryDecision = { records: [], response: { kind: 'outdated' } };

const notPermitted = (message: string): RegistryRefusal =>
  new RegistryRefusal('operationNotPermitted', message);

/** The service calls this before its checks, and `register` calls it again. If the results differ, the checks are outdated. */
export function checkedStateOf(state: RegistryState, subject: string, content: SchemaContent): CheckedState {
  return {
    config: JSON.stringify(configInScope(state, subject)),
    subjectChangedAt: state.subject(subject)?.changedAt ?? -1,
    nextVersion: nextVersionOf(state, subject),
    references: resolveReferences(state, contextOf(subject), content)
      .map(({ target }) => target.offset)
      .sort((one, other) => one - other),
  };
}

export function checkModeAccepts(state: RegistryState, subject: string, id: number | undefined): void {
  checkWritable(state, subject);
  const isImporting = modeInScope(state, subject) === 'IMPORT';
  if (isImporting && id === undefined)
    throw notPermitted(
      `The subject ${quoted(subject)} is in the mode IMPORT, so a new schema needs an id. Add the id, or set the mode READWRITE.`,
    );
  if (!isImporting && id !== undefined)
    throw notPermitted(
      `The subject ${quoted(subject)} is not in import mode, so the registry chooses the id. Remove the id, or set the mode IMPORT.`,
    );
}

export function checkVersionSize(bytes: number): void {
  if (bytes <= registryLimits.versionBytes) return;
  throw new RegistryRefusal(
    'schemaTooLarge',
    `The schema is too large: a version may have ${registryLimits.versionBytes} bytes. Split it into schemas that refer to each other.`,
  );
}

interface Identity {
  readonly id: number;
  readonly guid: string;
}

/** Confluent's hash can be the same for two contracts. The later one then gets another GUID, so that no client runs the wrong rules. */
function freeGuid(state: RegistryState, content: SchemaContent, wanted: string): string {
  const isTaken = state
    .schemasOfGuid(wanted)
    .some((other) => other.guid === wanted && !hasSameContract(other, content));
  return isTaken ? distinctGuidOf(content) : wanted;
}

function assignedIdentity(
  state: RegistryState,
  context: string,
  content: SchemaContent,
  range: IdRange,
): Identity {
  const guid = guidOf(content);
  const known = state
    .schemasOfGuid(guid)
    .find((schema) => state.schema(context, schema.id) === schema && isSameContent(schema, content));
  if (known !== undefined) return known;
  const id = nextIdAfter(state.highestId(context), range);
  checkRoom(id, 'number');
  return { id, guid: freeGuid(state, content, guid) };
}

function importedIdentity(
  state: RegistryState,
  context: string,
  { content, imported }: NewVersion,
  id: number,
): Identity {
  const known = state.schema(context, id);
  if (known === undefined) {
    const guid = imported?.guid ?? guidOf({ ...content, ...imported?.emptyParts });
    if (imported?.guid !== undefined && state.schemasOfGuid(guid).some(({ text }) => text !== content.text))
      throw notPermitted(`The GUID ${guid} belongs to another schema. Remove the parameter guid.`);
    return { id, guid: freeGuid(state, content, guid) };
  }
  if (isSameContent(known, content)) return known;
  throw notPermitted(
    `The id ${id} belongs to another schema, and an id is never overwritten. Import into an empty context.`,
  );
}

function checkCapacity(state: RegistryState, subject: string, characters: number): void {
  const context = contextOf(subject);
  checkRoom((state.subject(subject)?.versions.length ?? 0) + 1, 'versionsOfSubject');
  checkRoom(state.counts.versions + 1, 'versions');
  checkRoom(state.counts.characters + characters, 'storedCharacters');
  if (!state.hasContext(context)) checkRoom(new Set([...state.knownContexts(), context]).size, 'contexts');
}

export function register(
  state: RegistryState,
  change: NewVersion,
  now: WallMs,
  range: IdRange,
): RegistryDecision {
  const { subject: name, content } = change;
  const context = contextOf(name);
  checkSubjectName(name);
  checkModeAccepts(state, name, change.id);
  // An import may have two references with one name, because Confluent's registry can have stored such a schema.
  if (change.id === undefined) checkReferenceNames(content);
  checkReferenceTargets(state, context, content, change.id !== undefined);
  if (!isSameJson(change.checked, checkedStateOf(state, name, content))) return outdated;

  const subject = state.subject(name);
  const { nextVersion } = change.checked;
  const version = change.version ?? nextVersion;
  checkRoom(version, 'number');
  if (change.id === undefined) {
    const due = versionsToCompare(subject, configInScope(state, name), content).map((one) => one.version);
    if (!isSameJson(change.compared, due)) return outdated;
    if (version !== nextVersion)
      throw new RegistryRefusal(
        'invalidSchema',
        `Invalid schema: the next version of ${quoted(name)} is ${nextVersion}, not ${version}. Read the latest version, and try again.`,
      );
  }
  const { id, guid } =
    change.id === undefined
      ? assignedIdentity(state, context, content, range)
      : importedIdentity(state, context, change, change.id);
  const old = subject?.version(version);
  if (old !== undefined && old.schema.id !== id)
    throw notPermitted(
      `Version ${version} of ${quoted(name)} has the id ${old.schema.id}, and a version is never overwritten. Delete it permanently first, or import another version.`,
    );
  if (old !== undefined && isLive(old)) return accepted([], registeredJson(old));

  const record = versionRecord({
    subject: name,
    version,
    id,
    guid,
    content,
    registeredAtMs: now,
    isDeleted: false,
    unknownFields: old?.unknownFields ?? change.imported?.emptyParts,
  });
  checkVersionSize(utf8Length(record.value));
  checkCapacity(state, name, record.value.length);
  const records = state.hasContext(context) ? [] : [contextRecord(context)];
  // The highest id may be only in a damaged value, which this record replaces.
  const highestId = state.highestId(context);
  if (id < highestId && state.schema(context, highestId) === undefined)
    records.push(highestIdRecord(context, highestId));
  const body = { id, version, ...schemaJson(content, guid) };
  return { ...accepted([...records, record], body), stored: { context, id } };
}
