/**
 * The owner of a topic, which is stored as a configuration of the topic: `<kind>/<namespace>/<name>/<uid>`. The uid distinguishes a
 * resource from an earlier one with the same name.
 */
import type { KubeObject, ObjectKey } from '../runtime/kubernetes.ts';

export const ownerText = ({ kind, metadata }: KubeObject): string =>
  `${kind}/${metadata.namespace ?? ''}/${metadata.name}/${metadata.uid ?? ''}`;

export interface Owner extends ObjectKey {
  readonly kind: string;
  readonly uid: string;
}

/** Parses an owner. Returns undefined for another format: another tool manages the topic then. */
export function parseOwner(text: string): Owner | undefined {
  const [kind, namespace, name, uid, ...rest] = text.split('/');
  if (kind === undefined || namespace === undefined || name === undefined) return undefined;
  return uid === undefined || uid === '' || rest.length > 0 ? undefined : { kind, namespace, name, uid };
}

/** Returns true if the owner has the same kind, namespace and name: it is this resource, perhaps before it was deleted and applied again. */
export function isFormerSelf({ kind, metadata }: KubeObject, text: string): boolean {
  const owner = parseOwner(text);
  return (
    owner?.kind === kind && owner.namespace === (metadata.namespace ?? '') && owner.name === metadata.name
  );
}

/** Formats an owner for messages. */
export function ownerWords(text: string): string {
  const owner = parseOwner(text);
  return owner === undefined
    ? `"${text}"`
    : `${owner.kind} ${owner.namespace}/${owner.name} (uid ${owner.uid})`;
}
