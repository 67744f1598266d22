/** The labels and annotations that `spec.secretTemplate` of a User gives to its Secret. */
import type { StringMap } from '../api/schema.ts';
import { group, templateKeysAnnotation } from '../api/v1alpha1/group.ts';
import type { ObjectMeta } from '../runtime/kubernetes.ts';
import type { User } from '../runtime/resources.ts';

export interface SecretMetadata {
  readonly labels: StringMap;
  readonly annotations: StringMap;
}

/** Returns a key of the template that only the operator may set. With such a label, the Secret could pass for that of a cluster. */
export function reservedKeyOf({ spec }: User): string | undefined {
  const { labels, annotations } = spec.secretTemplate ?? {};
  return Object.keys({ ...labels, ...annotations }).find((key) => key.startsWith(`${group}/`));
}

/** One more annotation lists the keys of the template. Without it, a key that has left the template would look like a key of somebody else. */
export function templateMetadataOf({ spec }: User): SecretMetadata {
  const { labels = {}, annotations = {} } = spec.secretTemplate ?? {};
  const keys = { labels: Object.keys(labels).sort(), annotations: Object.keys(annotations).sort() };
  if (keys.labels.length + keys.annotations.length === 0) return { labels, annotations };
  return { labels, annotations: { ...annotations, [templateKeysAnnotation]: JSON.stringify(keys) } };
}

const includes = (present: StringMap | undefined, wanted: StringMap): boolean =>
  Object.entries(wanted).every(([key, value]) => present?.[key] === value);

/** True if the Secret has all of the template, and nothing of an earlier one. Keys of other programs do not count. */
export function followsTemplate(user: User, secret: ObjectMeta): boolean {
  const { labels, annotations } = templateMetadataOf(user);
  return (
    includes(secret.labels, labels) &&
    includes(secret.annotations, annotations) &&
    secret.annotations?.[templateKeysAnnotation] === annotations[templateKeysAnnotation]
  );
}
