// Resolves the references of a schema, and finds the versions that refer to a version. A reference names only a stored version.

import type { SchemaReferenceJson } from '../../../../../common/admin-api/schema-registry.ts';
import { quoted, RegistryRefusal } from '../refusal.ts';
import { registryLimits } from '../registry-limits.ts';
import type { RegistryState } from '../registry-state.ts';
import type { SchemaContent } from '../schema-content.ts';
import { isLive, type StoredVersion } from '../state/stored-subject.ts';
import { qualified } from '../subject-names.ts';
import { findVersion } from './selection.ts';

export interface ResolvedReference {
  readonly name: string;
  readonly target: StoredVersion;
}

const invalid = (problem: string): RegistryRefusal =>
  new RegistryRefusal('invalidSchema', `Invalid schema: ${problem}`);

const described = ({ name, subject, version }: SchemaReferenceJson): string =>
  `the reference ${quoted(name)} to version ${version} of the subject ${quoted(subject)}`;

export function checkReferenceCount(count: number): void {
  if (count > registryLimits.references)
    throw invalid(
      `it has more than ${registryLimits.references} references, including indirect ones. Join some of them.`,
    );
}

/** Replaces the version -1 by the latest one. */
export function pinnedReferences(
  state: RegistryState,
  context: string,
  references: readonly SchemaReferenceJson[],
): readonly SchemaReferenceJson[] {
  if (references.every(({ version }) => version >= 0)) return references;
  return references.map((reference) => {
    const target = findVersion(
      state.subject(qualified(reference.subject, context)),
      reference.version,
      false,
    );
    return { ...reference, version: target?.version ?? reference.version };
  });
}

/**
 * Returns the direct and indirect references, with the soft-deleted ones. Each comes after those that it refers to. If two have the
 * same name, the first one counts.
 */
export function resolveReferences(
  state: RegistryState,
  context: string,
  content: SchemaContent,
): ResolvedReference[] {
  const resolved: ResolvedReference[] = [];
  const names = new Set<string>();
  let characters = 0;
  const visit = (references: readonly SchemaReferenceJson[], from: string): void => {
    for (const reference of references) {
      if (names.has(reference.name)) continue;
      checkReferenceCount(names.add(reference.name).size);
      const target = state.subject(qualified(reference.subject, from))?.version(reference.version);
      if (target === undefined)
        throw invalid(`${described(reference)} does not exist. Register that schema first.`);
      const { schema } = target;
      if (schema.type !== content.type)
        throw invalid(
          `${described(reference)} has the type ${schema.type}. Refer to a schema of the type ${content.type}.`,
        );
      characters += schema.text.length;
      if (characters > registryLimits.referencedCharacters)
        throw invalid(
          `its references have more than ${registryLimits.referencedCharacters} characters. Refer to fewer schemas.`,
        );
      visit(schema.references, schema.context);
      resolved.push({ name: reference.name, target });
    }
  };
  visit(content.references, context);
  return resolved;
}

export function checkReferenceNames({ references }: SchemaContent): void {
  const names = new Set<string>();
  for (const { name } of references) {
    if (names.has(name)) throw invalid(`two references have the name ${quoted(name)}. Remove one.`);
    names.add(name);
  }
}

/** Only an import may refer to a soft-deleted version, as in Confluent. */
export function checkReferenceTargets(
  state: RegistryState,
  context: string,
  content: SchemaContent,
  isImport: boolean,
): void {
  for (const reference of content.references) {
    const target = state.subject(qualified(reference.subject, context))?.version(reference.version);
    if (target === undefined || !(isImport || isLive(target)))
      throw invalid(`${described(reference)} is deleted or does not exist. Refer to a live version.`);
  }
}

/** Yields `versions`, and then all versions that refer to them, also indirectly, with the soft-deleted ones. */
export function* withReferrers(
  state: RegistryState,
  versions: Iterable<StoredVersion>,
): Iterable<StoredVersion> {
  const seen = new Set<StoredVersion>();
  for (const version of versions) {
    seen.add(version);
    yield version;
  }
  // The loop also reaches the members that it adds.
  for (const version of seen) {
    for (const referrer of state.referrers(version)) {
      if (seen.has(referrer)) continue;
      seen.add(referrer);
      yield referrer;
    }
  }
}
