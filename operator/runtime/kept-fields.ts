/**
 * Selects the fields of each object that the stores keep. The operator watches whole kinds: it must detect name conflicts and find
 * the pods of group members. But almost all objects of those kinds are unrelated. Of these it keeps only the fields that it reads,
 * not their settings, environment or data. This reduces a pod from eight kilobytes to about one.
 *
 * Invariants:
 * - Kind, name, uid and version are always kept.
 * - Objects with the cluster label, objects owned by one of the operator's kinds, and those kinds themselves are kept whole.
 * - Of all other objects a reconciler sees only the fields that are listed here. Tests run the controllers on objects that are
 *   reduced in this way.
 */
import { apiVersion, clusterLabel, group } from '../api/v1alpha1/group.ts';
import type { KubeObject, ObjectMeta } from './kubernetes.ts';

const identityFields = ['name', 'namespace', 'uid', 'resourceVersion', 'deletionTimestamp'];

/** The JSON fields of an object, or of its spec or status. */
type Fields = Readonly<Record<string, unknown>>;

/** Written by client-side `kubectl apply`: a copy of the whole object. */
const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

/**
 * Removes `managedFields` and the last-applied annotation, which the operator never reads. They take half of the memory of a small
 * object.
 */
export function wholeOf(object: KubeObject): KubeObject {
  const { metadata } = object as { readonly metadata: ObjectMeta & { readonly managedFields?: unknown } };
  const isApplied = metadata.annotations?.[lastApplied] !== undefined;
  if (metadata.managedFields === undefined && !isApplied) return object;
  const { managedFields: _managed, ...others } = metadata;
  if (!isApplied) return { ...object, metadata: others };
  const { [lastApplied]: _applied, ...annotations } = metadata.annotations ?? {};
  return { ...object, metadata: { ...others, annotations } };
}

function isOurs({ metadata: { labels, ownerReferences } }: KubeObject): boolean {
  if (labels?.[clusterLabel] !== undefined) return true;
  return ownerReferences?.some((owner) => owner.apiVersion.startsWith(`${group}/`)) === true;
}

const fieldsOf = (object: KubeObject, name: 'spec' | 'status'): Fields =>
  (object as unknown as Readonly<Record<string, Fields | null | undefined>>)[name] ?? {};

/** Picks the fields in `names` that are set. Returns undefined if none is. */
function pick(fields: Fields, names: readonly string[]): Fields | undefined {
  let found: Record<string, unknown> | undefined;
  for (const name of names) {
    if (fields[name] === undefined || fields[name] === null) continue;
    found ??= {};
    found[name] = fields[name];
  }
  return found;
}

/** Keeps only the identity of an object and its deletion timestamp. */
function identityOf({ apiVersion: version, kind, metadata }: KubeObject): KubeObject {
  const identity = pick(metadata as unknown as Fields, identityFields) ?? {};
  return { apiVersion: version, kind, metadata: identity as unknown as ObjectMeta };
}

type FieldNames = Readonly<Record<'spec' | 'status', readonly string[]>>;

function withFields(object: KubeObject, names: FieldNames): KubeObject {
  const spec = pick(fieldsOf(object, 'spec'), names.spec);
  const status = pick(fieldsOf(object, 'status'), names.status);
  const identity: KubeObject & { spec?: Fields; status?: Fields } = identityOf(object);
  if (spec !== undefined) identity.spec = spec;
  if (status !== undefined) identity.status = status;
  return identity;
}

/** Fields that are kept of unrelated objects, by kind. Other kinds keep only their identity. */
const keptFields: ReadonlyMap<string, FieldNames> = new Map([
  // To find the pod of a group member by its IP address.
  ['Pod', { spec: ['hostNetwork'], status: ['phase', 'podIP', 'podIPs'] }],
  // The workload that a ConsumerGroup scales.
  ['Deployment', { spec: ['replicas'], status: [] }],
  ['StatefulSet', { spec: ['replicas'], status: [] }],
  // To find the zones of volumes, and those that were lost with their node.
  ['PersistentVolume', { spec: ['nodeAffinity'], status: [] }],
  // A claim that a user created in advance, with the name that the claim of a broker will have.
  [
    'PersistentVolumeClaim',
    {
      spec: ['accessModes', 'storageClassName', 'volumeName', 'volumeAttributesClassName', 'resources'],
      status: ['phase', 'capacity', 'currentVolumeAttributesClassName', 'conditions'],
    },
  ],
]);

/** Nodes keep their addresses, for NodePort listeners, and what tells where brokers may run. */
function nodeOf(object: KubeObject): KubeObject {
  const node = withFields(object, { spec: ['unschedulable', 'taints'], status: ['addresses'] });
  const { labels } = object.metadata;
  return labels === undefined ? node : { ...node, metadata: { ...node.metadata, labels } };
}

/** Returns the part of `object` that a store keeps. Never throws, whatever the API server sends. */
export function keptOf(object: KubeObject): KubeObject {
  if (object.apiVersion === apiVersion || isOurs(object)) return wholeOf(object);
  if (object.kind === 'Node') return nodeOf(object);
  return withFields(object, keptFields.get(object.kind) ?? { spec: [], status: [] });
}
