/** Explains the decision of the authorizer. The verdict comes from the code that the broker runs. */
import { addressRange } from '../../../common/base/address-range.ts';
import { codedAcl } from '../../../common/protocol/acl.ts';
import { wildcard } from '../../../common/protocol/acl-codes.ts';
import {
  concerns,
  operationBits,
  operationsOfRule,
  operationsUnder,
} from '../../../common/protocol/acl-rights.ts';
import type { AccessDecision, AccessQuestion, AccessRule, AccessRules } from '../../api/access.ts';

type Finding = Omit<AccessDecision, 'otherRules'>;

export const finding = (
  verdict: Finding['verdict'],
  reason: Finding['reason'],
  explanation: string,
  decidingRules: AccessRule[] = [],
): Finding => ({ verdict, reason, explanation, decidingRules });

function byRules(
  { principal, host, operation }: AccessQuestion,
  { rules, isOpenWithoutRule }: AccessRules,
): Finding {
  const holder = {
    principal,
    address: addressRange(host ?? '')?.bytes,
    isOpenWithoutRule: isOpenWithoutRule ?? false,
  };
  const bit = operationBits(operation);
  const isAllowedBy = (some: readonly AccessRule[]): boolean =>
    (operationsUnder(some.map(codedAcl), holder) & bit) !== 0;
  const covers = (rule: AccessRule): boolean =>
    concerns(codedAcl(rule), holder) && (operationsOfRule(codedAcl(rule)) & bit) !== 0;
  const deciding = (permission: AccessRule['permission']): AccessRule[] =>
    rules.filter((rule) => rule.permission === permission && covers(rule));

  if (rules.length === 0 && isOpenWithoutRule === undefined)
    return finding(
      'unknown',
      'settings-hidden',
      'No rule applies to this resource. So allow.everyone.if.no.acl.found decides, and its value is not visible to you.',
    );
  if (isAllowedBy(rules)) {
    if (rules.length === 0)
      return finding(
        'allowed',
        'open-without-rule',
        'No rule applies to this resource, and allow.everyone.if.no.acl.found is true.',
      );
    const allowing = deciding('allow');
    const isImplied = allowing.every((rule) => rule.operation !== operation && rule.operation !== 'All');
    const text = isImplied
      ? `A rule allows ${allowing[0]!.operation}, which includes ${operation}.`
      : `A rule allows ${operation}, and none denies it.`;
    return finding('allowed', 'allow-rule', text, allowing);
  }
  if (host === undefined) {
    const anywhere = (rule: AccessRule): AccessRule => ({ ...rule, host: wildcard });
    const bound = rules.filter((rule) => rule.host !== wildcard && covers(anywhere(rule)));
    // The best case for the client: each rule for one host that allows applies to it, and none that denies does.
    const atBest = rules.flatMap((rule) => {
      if (!bound.includes(rule)) return [rule];
      return rule.permission === 'allow' ? [anywhere(rule)] : [];
    });
    if (atBest.length > 0 && isAllowedBy(atBest))
      return finding(
        'unknown',
        'depends-on-host',
        'It depends on the address of the client. Name a host.',
        bound,
      );
  }
  const denying = deciding('deny').filter((rule) => host !== undefined || rule.host === wildcard);
  if (denying.length > 0)
    return finding(
      'denied',
      'deny-rule',
      `A rule denies ${operation}. A denial wins over all rules that allow.`,
      denying,
    );
  const closed = isOpenWithoutRule
    ? ' The resource has other rules, so allow.everyone.if.no.acl.found does not open it.'
    : '';
  return finding('denied', 'no-allow-rule', `No rule allows ${operation} for ${principal}.${closed}`);
}

function find(question: AccessQuestion, access: AccessRules): Finding {
  if (!access.hasAuthorizer)
    return finding(
      'allowed',
      'no-authorizer',
      'The cluster has no authorizer, so each client may do everything.',
    );
  if (access.superUsers?.includes(question.principal))
    return finding('allowed', 'super-user', `${question.principal} is in super.users, so no rule applies.`);
  const found = byRules(question, access);
  if (found.verdict !== 'denied' || access.superUsers !== undefined) return found;
  const text = `${found.explanation} So it is denied, unless ${question.principal} is in super.users. That setting is not visible to you.`;
  return finding('unknown', 'settings-hidden', text, found.decidingRules);
}

/** `access` has only the rules that apply to the resource of the question. */
export function decide(question: AccessQuestion, access: AccessRules): AccessDecision {
  const found = find(question, access);
  return { ...found, otherRules: access.rules.filter((rule) => !found.decidingRules.includes(rule)) };
}
