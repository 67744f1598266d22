// Validation rules of the kind Schema, and their messages.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { schemaKind } from './kinds.ts';
import { refuses, takes, untestedRules } from '../../../test/support/kubernetes/rule-checks.ts';

const orders = { clusterRef: { name: 'main' } };

test('Schema: keeps its cluster and its subject, and a subject has one spelling', () => {
  const spec = { ...orders, text: '"string"' };
  takes(schemaKind, { ...spec, text: '"bytes"', compatibility: 'NONE' }, spec);
  refuses(
    schemaKind,
    [{ ...spec, clusterRef: { name: 'other' } }, spec],
    '',
    'a Schema cannot move to another cluster: create a new resource there',
  );
  refuses(
    schemaKind,
    [{ ...spec, subject: 'other' }, spec],
    '',
    'subject cannot be changed: create a new resource for another subject',
  );
  for (const subject of ['orders-value', 'shop/money.proto', ':.team:orders-value'])
    takes(schemaKind, { ...spec, subject });
  const message =
    'must begin with a letter or digit and have only ASCII characters without spaces, such as orders-value; a context goes in front, as in :.team:orders-value';
  for (const subject of [':.:orders', ':.team:', '__GLOBAL', ':.__GLOBAL:a', ':*:', ' orders', 'a\n']) {
    refuses(schemaKind, [{ ...spec, subject }], '.subject', message);
    refuses(
      schemaKind,
      [{ ...spec, references: [{ name: 'a', subject }] }],
      '.references[0].subject',
      message,
    );
  }
});

test('every rule of Schema has a test', () => {
  assert.deepEqual(untestedRules([schemaKind]), []);
});
