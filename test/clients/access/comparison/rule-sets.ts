/** The rules under which the probes are sent: each operation, allowed and denied, with each kind of pattern, on each type of resource. */
import type { Acl } from '../../../../common/protocol/acl.ts';
import { type AclOperation, operationCode } from '../../../../common/protocol/acl-codes.ts';
import { resourceTypes, rule } from '../../../support/access-rules.ts';
import { names, type Shop } from './probes.ts';

export const user = 'ada';

export interface RuleSet {
  /** A row of the table, such as `Topic allow`. */
  readonly row: string;
  /** Rows that differ only by this are merged if their answers are equal. */
  readonly variant: string;
  /** A cell of the row. */
  readonly cell: string;
  readonly rules: (shop: Shop) => Acl[];
}

type Type = (typeof resourceTypes)[number];

const operations = (Object.keys(operationCode) as AclOperation[]).filter(
  (name) => !/Tokens|TwoPhase/.test(name),
);
const forUser = (type: Type, fields: Partial<Acl> = {}): Acl =>
  rule(type, { principal: `User:${user}`, ...fields });

function patternsOf(type: Type, variant: string, { doomed, fresh }: Shop): Partial<Acl>[] {
  if (type === 'Cluster' || variant === 'wildcard') return [{}];
  if (variant === 'prefixed') return [{ patternType: 'prefixed', resourceName: 'shop-' }];
  const literals = {
    Topic: [names.topic, names.missing, fresh, ...doomed.map(({ name }) => name)],
    Group: [names.group, names.liveGroup],
    TransactionalId: [names.transaction],
  };
  return literals[type].map((resourceName) => ({ resourceName }));
}

/** Other types of resources are open, so that a request reaches the check of this one. A denial stands against a rule that allows all. */
function background(type: Type, permission: Acl['permission']): Acl[] {
  const open =
    type === 'Cluster' ? [] : resourceTypes.filter((other) => other !== type && other !== 'Cluster');
  return [...open, ...(permission === 'deny' ? [type] : [])].map((one) => forUser(one));
}

const byOperation = resourceTypes.flatMap((type) =>
  (['allow', 'deny'] as const).flatMap((permission) =>
    (type === 'Cluster' ? ['literal'] : ['literal', 'prefixed', 'wildcard']).flatMap((variant) =>
      operations.map(
        (operation): RuleSet => ({
          row: `${type} ${permission}`,
          variant,
          cell: operation,
          rules: (shop) => [
            ...background(type, permission),
            ...patternsOf(type, variant, shop).map((pattern) =>
              forUser(type, { ...pattern, operation, permission }),
            ),
          ],
        }),
      ),
    ),
  ),
);

/** The client is at 127.0.0.1. */
const subjects: Readonly<Record<string, Partial<Acl>>> = {
  everybody: { principal: 'User:*' },
  'other-user': { principal: 'User:adam' },
  'other-type': { principal: `Group:${user}` },
  address: { host: '127.0.0.1' },
  'other-address': { host: '127.0.0.2' },
  range: { host: '127.0.0.0/31' },
  'other-range': { host: '127.0.0.2/31' },
  'ipv6-range': { host: '::/0' },
};

const bySubject = (['allow', 'deny'] as const).flatMap((permission) =>
  Object.entries(subjects).map(
    ([cell, subject]): RuleSet => ({
      row: `everything ${permission}`,
      variant: 'wildcard',
      cell,
      rules: () =>
        resourceTypes.flatMap((type) => [
          ...(permission === 'deny' ? [forUser(type)] : []),
          forUser(type, { ...subject, permission }),
        ]),
    }),
  ),
);

export const ruleSets: readonly RuleSet[] = [...byOperation, ...bySubject];
