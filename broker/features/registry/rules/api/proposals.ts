// Completes a proposed schema with what it inherits, and selects the stored versions that it equals or must be compatible with.

import type {
  CompatibilityLevel,
  SchemaMetadataJson,
} from '../../../../../common/admin-api/schema-registry.ts';
import { latestVersion, type SchemaProposal } from '../bodies.ts';
import { meaningOfRules, mergedMetadata, mergedRuleSet, propertyOf, unlessEmpty } from '../contracts.ts';
import type { RegistryState } from '../registry-state.ts';
import { isSameJson, type SchemaContent } from '../schema-content.ts';
import { isLive, type StoredSubject, type StoredVersion } from '../state/stored-subject.ts';
import { qualified } from '../subject-names.ts';
import type { ConfigInScope } from './scopes.ts';

/** If the metadata has this property, the registry sets it to the number of the version. */
const versionProperty = 'confluent:version';

/** A soft-deleted schema may refer to a removed version. That number is skipped, because the id of the schema would change its meaning. */
export function nextVersionOf(state: RegistryState, subject: string): number {
  let version = (state.subject(subject)?.versions.at(-1)?.version ?? 0) + 1;
  while (state.hasReferrers(subject, version)) version++;
  return version;
}

/** A proposal without metadata or rules inherits those of the latest version. The config adds its defaults and overrides. */
export function completedContent(
  state: RegistryState,
  subject: string,
  proposal: SchemaProposal,
  config: ConfigInScope,
): SchemaContent {
  const previous = state.subject(subject)?.latest?.schema;
  const { type, text, references } = proposal;
  const own = proposal.metadata ?? previous?.metadata;
  // A merge checks and sorts all tags again.
  let metadata =
    (config.defaultMetadata ?? config.overrideMetadata) === undefined
      ? unlessEmpty(own)
      : mergedMetadata(config.defaultMetadata, own, config.overrideMetadata);
  if (proposal.version !== undefined || propertyOf(metadata, versionProperty) !== undefined)
    metadata = mergedMetadata(metadata, {
      properties: { [versionProperty]: String(nextVersionOf(state, subject)) },
    });
  const ruleSet = mergedRuleSet(
    config.defaultRuleSet,
    proposal.ruleSet ?? previous?.ruleSet,
    config.overrideRuleSet,
  );
  return { type, text, references, metadata, ruleSet };
}

/** An import inherits nothing, because its id must mean the same as in the registry that it comes from. */
export function givenContent({ type, text, references, metadata, ruleSet }: SchemaProposal): SchemaContent {
  return { type, text, references, metadata: unlessEmpty(metadata), ruleSet: unlessEmpty(ruleSet) };
}

function withoutVersion(metadata: SchemaMetadataJson | undefined): SchemaMetadataJson | undefined {
  if (propertyOf(metadata, versionProperty) === undefined) return metadata;
  const { [versionProperty]: _version, ...properties } = metadata?.properties ?? {};
  return mergedMetadata({ ...metadata, properties });
}

/** Compares the metadata and the rules. The property `confluent:version` and spelled-out defaults of rules make no difference. */
export const hasSameContract = (one: SchemaContent, other: SchemaContent): boolean =>
  isSameJson(withoutVersion(one.metadata), withoutVersion(other.metadata)) &&
  isSameJson(meaningOfRules(one.ruleSet), meaningOfRules(other.ruleSet));

/** The order of references and the spelling of their subjects have no meaning. */
export function hasSameReferences(one: SchemaContent, other: SchemaContent, context: string): boolean {
  const keysOf = ({ references }: SchemaContent): string[] =>
    references
      .map(({ name, subject, version }) => JSON.stringify([name, qualified(subject, context), version]))
      .sort();
  return one.references.length === other.references.length && isSameJson(keysOf(one), keysOf(other));
}

/** False if the proposal asks for another version, in its field or in its metadata. With -1, it asks to be the latest one. */
export function fitsVersion(proposal: SchemaProposal, stored: StoredVersion): boolean {
  const { version = 0 } = proposal;
  if (version > 0) return version === stored.version;
  if (version === latestVersion && stored !== stored.subject.latest) return false;
  const property = propertyOf(proposal.metadata, versionProperty);
  const asked = Number(property);
  return (
    !(asked > 0) ||
    asked === stored.version ||
    property === propertyOf(stored.schema.metadata, versionProperty)
  );
}

export function directionsOf(level: CompatibilityLevel): readonly ('backward' | 'forward')[] {
  if (level === 'NONE') return [];
  if (level.startsWith('FULL')) return ['backward', 'forward'];
  return level.startsWith('BACKWARD') ? ['backward'] : ['forward'];
}

/** `compatibilityGroup` names a property of the metadata. Only versions with the same value of that property must be compatible. */
export function isInSameGroup(config: ConfigInScope, one: SchemaContent, other: SchemaContent): boolean {
  const { compatibilityGroup: group } = config;
  return group === undefined || propertyOf(one.metadata, group) === propertyOf(other.metadata, group);
}

/** The newest version comes first. */
export function versionsToCompare(
  subject: StoredSubject | undefined,
  config: ConfigInScope,
  content: SchemaContent,
): StoredVersion[] {
  const { compatibilityLevel: level } = config;
  if (subject === undefined || level === 'NONE') return [];
  const counts = (version: StoredVersion): boolean =>
    isLive(version) && isInSameGroup(config, content, version.schema);
  if (level.endsWith('_TRANSITIVE')) return subject.versions.filter(counts).reverse();
  const latest = subject.versions.findLast(counts);
  return latest === undefined ? [] : [latest];
}
