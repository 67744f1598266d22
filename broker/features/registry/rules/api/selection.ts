// Finds the subject, the version or the schema that a request names, or refuses with the error code that clients expect.

import { latestVersion } from '../bodies.ts';
import { quoted, RegistryRefusal } from '../refusal.ts';
import type { RegistryState } from '../registry-state.ts';
import {
  isLive,
  type StoredSchema,
  type StoredSubject,
  type StoredVersion,
} from '../state/stored-subject.ts';
import { contextOf, defaultContext, qualified } from '../subject-names.ts';

export function selectSubject(state: RegistryState, name: string, withDeleted: boolean): StoredSubject {
  const subject = state.subject(name);
  if (subject !== undefined && (withDeleted || subject.latest !== undefined)) return subject;
  const hint = subject === undefined ? '' : ' It is soft-deleted: deleted=true shows its versions.';
  throw new RegistryRefusal('subjectNotFound', `Subject ${quoted(name)} not found.${hint}`);
}

export function findVersion(
  subject: StoredSubject | undefined,
  version: number,
  withDeleted: boolean,
): StoredVersion | undefined {
  if (version === latestVersion) return withDeleted ? subject?.versions.at(-1) : subject?.latest;
  const found = subject?.version(version);
  return found !== undefined && (withDeleted || isLive(found)) ? found : undefined;
}

export const versionNotFound = (subject: string, version: number): RegistryRefusal =>
  new RegistryRefusal('versionNotFound', `Version ${version} not found in the subject ${quoted(subject)}.`);

export function selectVersion(
  state: RegistryState,
  name: string,
  version: number,
  withDeleted: boolean,
): StoredVersion {
  const found = findVersion(state.subject(name), version, withDeleted);
  if (found !== undefined) return found;
  selectSubject(state, name, withDeleted);
  throw versionNotFound(name, version);
}

/**
 * A deserializer sends the subject of its topic, but may not know the context of the producer. So if that subject lacks the id in the
 * default context, a subject of the same name in another context is preferred.
 */
export function findSchema(state: RegistryState, id: number, scope: string): StoredSchema | undefined {
  if (dependsOnOtherContexts(state, id, scope)) {
    const context = state
      .knownContexts()
      .sort()
      .find((other) => subjectHasId(state, qualified(scope, other), id));
    if (context !== undefined) return state.schema(context, id);
  }
  return state.schema(contextOf(scope), id);
}

/** Returns the subjects of this name in the other contexts, if `name` is in the default one. */
export function namesakesOf(state: RegistryState, name: string): StoredSubject[] {
  if (contextOf(name) !== defaultContext) return [];
  return state
    .knownContexts()
    .filter((context) => context !== defaultContext)
    .sort()
    .flatMap((context) => state.subject(qualified(name, context)) ?? []);
}

/**
 * True if a version of another context may answer a request for the subject `name`. A producer writes the id of that version. So a consumer
 * that sends `name` must get the same schema for that id.
 */
export const mayStandFor = (state: RegistryState, name: string, { schema }: StoredVersion): boolean =>
  findSchema(state, schema.id, name)?.context === schema.context;

function subjectHasId(state: RegistryState, subject: string, id: number): boolean {
  const schema = state.schema(contextOf(subject), id);
  return schema !== undefined && state.versionsIn(subject, schema).length > 0;
}

/** True if `scope` is a subject of the default context that lacks the id. `findSchema` then searches the other contexts first. */
export const dependsOnOtherContexts = (state: RegistryState, id: number, scope: string): boolean =>
  scope !== '' && contextOf(scope) === defaultContext && !subjectHasId(state, scope, id);
