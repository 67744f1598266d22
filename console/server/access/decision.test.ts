/** The reasons of decisions. test/clients/console/secured.test.ts compares verdicts with a broker. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { AccessQuestion, AccessRule, AccessRules } from '../../api/access.ts';
import { decide } from './decision.ts';

const question = {
  principal: 'User:ann',
  operation: 'Read',
  resourceType: 'Topic',
  resourceName: 't',
} as const;
const allow: AccessRule = { ...question, permission: 'allow', host: '*', patternType: 'literal' };
const deny: AccessRule = { ...allow, permission: 'deny' };

/** The verdict, the reason, and the positions of the deciding rules. */
function ask(
  rules: AccessRule[],
  asked: Partial<AccessQuestion> = {},
  policy: Partial<AccessRules> = { superUsers: [], isOpenWithoutRule: false },
): string {
  const { verdict, reason, decidingRules } = decide(
    { ...question, ...asked },
    { hasAuthorizer: true, ...policy, rules },
  );
  return [verdict, reason, ...decidingRules.map((rule) => rules.indexOf(rule))].join(' ');
}

test('a denial wins, except over a super user, and includes no other operation', () => {
  assert.equal(ask([allow, deny]), 'denied deny-rule 1');
  assert.equal(ask([allow, deny], { operation: 'Describe' }), 'allowed allow-rule 0');
  assert.equal(ask([deny], {}, { superUsers: ['User:ann'] }), 'allowed super-user');
  assert.equal(ask([allow], { operation: 'Write' }), 'denied no-allow-rule');
  assert.equal(
    ask([allow, { ...allow, principal: 'User:*', operation: 'All' }], { principal: 'User:bob' }),
    'allowed allow-rule 1',
  );
});

test('without a host, the verdict is unknown only if the address matters', () => {
  const host = '10.0.0.0/8';
  assert.equal(ask([{ ...allow, host }]), 'unknown depends-on-host 0');
  assert.equal(ask([allow, { ...deny, host }]), 'unknown depends-on-host 1');
  assert.equal(ask([allow, { ...deny, host }], { host: '10.1.1.1' }), 'denied deny-rule 1');
  assert.equal(ask([allow, { ...deny, host }], { host: '11.1.1.1' }), 'allowed allow-rule 0');
  assert.equal(ask([{ ...allow, host }, deny]), 'denied deny-rule 1');
  assert.equal(
    ask([{ ...deny, host }], {}, { superUsers: [], isOpenWithoutRule: true }),
    'denied no-allow-rule',
  );
});

test('allow.everyone.if.no.acl.found opens only a resource without any rule', () => {
  const open = { superUsers: [], isOpenWithoutRule: true };
  assert.equal(ask([], {}, open), 'allowed open-without-rule');
  assert.equal(ask([{ ...allow, principal: 'User:bob' }], {}, open), 'denied no-allow-rule');
  assert.equal(ask([]), 'denied no-allow-rule');
  assert.equal(ask([], {}, { superUsers: [] }), 'unknown settings-hidden');
  assert.equal(ask([], {}, { hasAuthorizer: false }), 'allowed no-authorizer');
});
