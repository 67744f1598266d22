/**
 * The operator's rules in the chart, and a comparison of the rights of accounts with the requests that they sent. A right is one
 * verb on one resource for one account of the chart. The namespace of the account does not matter.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';

import type { AuditedRequest } from '../../support/kubernetes/audit-log.ts';
import { root } from '../../support/repository.ts';

export interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly verbs: readonly string[];
}

/** All rules of the operator, whatever their scope. */
export function operatorRules(): Rule[] {
  const text = readFileSync(join(root, 'helm/caudal/files/operator-rules.yaml'), 'utf8');
  return Object.values(parse(text) as Record<string, Rule[]>).flat();
}

export interface Grant {
  readonly account: string;
  readonly rule: Rule;
}

const rightText = (account: string, verb: string, { group, resource }: { group: string; resource: string }) =>
  `${account}: ${verb} ${resource}${group === '' ? '' : `.${group}`}`;

/**
 * Lists each right as `account: verb resource.group`. If the rule names objects, each name is a right of its own, with the name at
 * the end.
 */
export function rightsOf(grants: readonly Grant[]): ReadonlySet<string> {
  const texts = grants.flatMap(({ account, rule }) =>
    rule.apiGroups.flatMap((group) =>
      rule.resources.flatMap((resource) =>
        rule.verbs.flatMap((verb) => {
          const text = rightText(account, verb, { group, resource });
          return rule.resourceNames?.map((name) => `${text} ${name}`) ?? [text];
        }),
      ),
    ),
  );
  return new Set(texts);
}

/** The rights that no request used. Requests that were answered with 403 do not count. */
export function unusedRights(grants: readonly Grant[], requests: readonly AuditedRequest[]): string[] {
  const used = new Set(
    requests
      .filter(({ code }) => code !== 403)
      .flatMap(({ account, verbs, name, ...what }) =>
        verbs.flatMap((verb) => {
          const text = rightText(account, verb, what);
          return [text, `${text} ${name}`];
        }),
      ),
  );
  return [...rightsOf(grants)].filter((right) => !used.has(right)).toSorted();
}

/** Descriptions of the requests that were forbidden. */
export const forbidden = (requests: readonly AuditedRequest[]): string[] =>
  requests
    .filter(({ code }) => code === 403 || code === 401)
    .map(
      ({ account, verbs, message, ...what }) => `${rightText(account, verbs.join('+'), what)}: ${message}`,
    );
