/** Settings and rules for tests of access control. */
import type { Acl } from '../../common/protocol/acl.ts';
import { clusterResourceName } from '../../common/protocol/acl-codes.ts';
import { errorName } from '../../common/protocol/error-codes.ts';

export const withAuthorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
};

export const flagsOf = (settings: Readonly<Record<string, string>>): string[] =>
  Object.entries(settings).map(([name, value]) => `${name}=${value}`);

/** By default, a literal rule that allows everything to everybody from everywhere. */
export const rule = (resourceType: Acl['resourceType'], fields: Partial<Acl> = {}): Acl => ({
  resourceType,
  resourceName: resourceType === 'Cluster' ? clusterResourceName : '*',
  patternType: 'literal',
  principal: 'User:*',
  host: '*',
  operation: 'All',
  permission: 'allow',
  ...fields,
});

export const resourceTypes = ['Topic', 'Group', 'TransactionalId', 'Cluster'] as const;

/** Yields the fields of a message at all depths. An item of a list has the name of the list. */
export function* fieldsOf(value: unknown, name = ''): Generator<readonly [name: string, value: unknown]> {
  if (Array.isArray(value)) for (const item of value) yield* fieldsOf(item, name);
  else if (typeof value !== 'object' || value === null || value instanceof Uint8Array) yield [name, value];
  else for (const [key, inner] of Object.entries(value)) yield* fieldsOf(inner, key);
}

/** The names of the error codes in a response, at all depths, without NONE. */
export const errorsIn = (response: unknown): string[] => [
  ...new Set(
    fieldsOf(response)
      .filter(([name, code]) => /errorCode$/i.test(name) && code !== 0)
      .map(([, code]) => errorName(code as number)),
  ),
];
