/**
 * Finds the version of each reference. A reference without a version follows the resource that manages its subject, and waits until that
 * resource has registered its present text. So files that are applied together lead to one new version each, in any order.
 */
import type { SchemaReferenceJson } from '../../common/admin-api/schema-registry.ts';
import type { SchemaReferenceSpec, SchemaStatus } from '../api/v1alpha1/schema-resource.ts';
import { keyOf } from '../runtime/kubernetes.ts';
import type { SchemaResource } from '../runtime/resources.ts';
import { stalled, type Summary, working } from '../runtime/summary.ts';
import type { SubjectClaims } from './subject-claims.ts';
import { referencedSubject, subjectOf } from './subject-names.ts';
import { type TenancySources, whyNotRead } from './tenancy.ts';

export interface ReferenceSources extends TenancySources {
  readonly claims: SubjectClaims;
}

/** Returns undefined if the status describes an earlier spec. */
export const currentStatus = ({ metadata, status }: SchemaResource): SchemaStatus | undefined =>
  status?.observedGeneration === metadata.generation ? status : undefined;

const waitingFor = (what: string): Summary =>
  working('WaitingForReference', `${what} The operator registers this schema as soon as it can.`);

/** Returns the reason if a reference cannot be used now. */
export async function resolveReferences(
  sources: ReferenceSources,
  schema: SchemaResource,
): Promise<readonly SchemaReferenceJson[] | Summary> {
  const { references = [] } = schema.spec;
  // All rights come first, so that no message tells which foreign subjects or versions exist.
  for (const reference of references) {
    const refusal = await whyNotRead(sources, schema, referencedSubject(schema, reference));
    if (refusal !== undefined) return refusal;
  }
  if (followsItself(sources, schema))
    return stalled(
      'ReferenceCycle',
      'The references without a version lead back to this subject, so each new version would cause another one. Give one of them a version.',
    );
  const resolved: SchemaReferenceJson[] = [];
  for (const reference of references) {
    const version = await versionOf(sources, schema, reference);
    if (typeof version !== 'number') return version;
    resolved.push({ name: reference.name, subject: reference.subject, version });
  }
  return resolved;
}

async function versionOf(
  { claims, cluster, registry }: ReferenceSources,
  schema: SchemaResource,
  reference: SchemaReferenceSpec,
): Promise<number | Summary> {
  const subject = referencedSubject(schema, reference);
  let wanted = reference.version;
  const holder = claims.holderOf(keyOf(cluster), subject);
  if (wanted === undefined && holder !== undefined && holder.metadata.deletionTimestamp === undefined) {
    // An unchanged schema keeps its version meanwhile. Otherwise one refused text would take the ids from all schemas that follow it.
    const used = currentStatus(schema)?.references?.find(({ name }) => name === reference.name);
    wanted = currentStatus(holder)?.version ?? used?.version;
    if (wanted === undefined)
      return waitingFor(`The Schema ${holder.metadata.name} has not registered its text as ${subject} yet.`);
  }
  const versions = await registry.versions(subject);
  const latest = versions.at(-1);
  if (latest === undefined) return waitingFor(`The subject ${subject} does not exist yet.`);
  if (wanted === undefined) return latest;
  return versions.includes(wanted) ? wanted : waitingFor(`The subject ${subject} has no version ${wanted}.`);
}

function followsItself({ claims, cluster }: ReferenceSources, schema: SchemaResource): boolean {
  const followedBy = (one: SchemaResource): string[] =>
    (one.spec.references ?? [])
      .filter(({ version }) => version === undefined)
      .map((reference) => referencedSubject(one, reference));
  const followed = new Set(followedBy(schema));
  // The loop also visits the subjects that it adds.
  for (const subject of followed) {
    const holder = claims.holderOf(keyOf(cluster), subject);
    for (const next of holder === undefined ? [] : followedBy(holder)) followed.add(next);
  }
  return followed.has(subjectOf(schema));
}
