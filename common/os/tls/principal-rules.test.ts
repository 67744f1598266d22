// Rules that turn the subject of a certificate into the name of a user.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parsePrincipalRules } from './principal-rules.ts';

const cases: readonly (readonly [rules: string, subject: string, user: string | undefined])[] = [
  ['DEFAULT', 'CN=a,O=b', 'CN=a,O=b'],
  ['RULE:^CN=(.*?),OU=Services.*$/$1/, DEFAULT', 'CN=billing,OU=Services,O=b', 'billing'],
  ['RULE:^CN=(.*?),OU=Services.*$/$1/, DEFAULT', 'CN=a,O=b', 'CN=a,O=b'],
  ['RULE:^CN=(.*?),OU=(.*?)$/$1@$2/L,RULE:^.*$/other/', 'CN=Ana,OU=Sales', 'ana@sales'],
  ['RULE:^.*[Cc][Nn]=([a-z.]*).*$/$1/U', 'O=b,cn=a.b', 'A.B'],
  [String.raw`RULE:(?i)^cn=(?<name>\w+)\/(\d{1,3})$/\$\/${'$'}{name}/`, 'CN=a/12', '$/a'],
  ['RULE:CN=a/b/', 'CN=admin', undefined],
  ['RULE:CN=a|CN=b/c/', 'CN=a,O=x', undefined],
];

test('the first rule that matches the whole subject gives the name', () => {
  for (const [rules, subject, user] of cases) assert.equal(parsePrincipalRules(rules)(subject), user, rules);
});

test('invalid rules, and patterns that JavaScript would misread, are refused', () => {
  for (const rules of [
    'RULE:a/b',
    'DEFAULT,other',
    'RULE:(/b/',
    String.raw`RULE:\p{Alpha}+/b/`,
    'RULE:[a-z&&[^b]]/c/',
    'RULE:a++/b/',
    'RULE:[^],]/b/',
    String.raw`RULE:\x{41}/b/`,
  ])
    assert.throws(
      () => parsePrincipalRules(rules),
      /must look like RULE|in a pattern is not supported|Invalid regular expression/,
      rules,
    );
});
