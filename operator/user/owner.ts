/**
 * The owner of a user, which is stored in the brokers. It lets a User recognize its user after Kubernetes has lost the resource or its
 * status. The owner has no uid, because the same file applied again is the same owner. Pure.
 */
import type { User } from '../runtime/resources.ts';
import { certificateIdOf } from './identity.ts';

export interface UserOwner {
  /** The namespace of the User. Its name is that of the user. */
  readonly namespace: string;
  /** The ids in the certificates of this User and of lost ones with its name, the oldest first. A revocation removes them all. */
  readonly certificateIds: readonly string[];
  /** The resourceVersion of the Secret whose password the brokers have. */
  readonly secretVersion: string | undefined;
}

export const ownerText = ({ namespace, certificateIds, secretVersion }: UserOwner): string =>
  JSON.stringify({ namespace, ...(certificateIds.length > 0 && { certificateIds }), secretVersion });

/** Returns undefined for a text of another format. */
export function parseOwner(text: string): UserOwner | undefined {
  let fields: Partial<Record<keyof UserOwner, unknown>> | null;
  try {
    fields = JSON.parse(text) as typeof fields;
  } catch {
    return undefined;
  }
  if (typeof fields?.namespace !== 'string') return undefined;
  const { namespace, certificateIds, secretVersion } = fields;
  return {
    namespace,
    certificateIds: Array.isArray(certificateIds) ? certificateIds.map(String) : [],
    secretVersion: typeof secretVersion === 'string' ? secretVersion : undefined,
  };
}

export const isOwner = ({ metadata }: User, owner: UserOwner | undefined): boolean =>
  owner !== undefined && owner.namespace === metadata.namespace;

/** Returns the ids of all certificates with the name of the User that may be valid. */
export const certificateIdsOf = (user: User, owner: UserOwner | undefined): readonly string[] =>
  user.spec.authentication.type === 'tls'
    ? [...new Set([...(owner?.certificateIds ?? []), certificateIdOf(user)])]
    : [];
