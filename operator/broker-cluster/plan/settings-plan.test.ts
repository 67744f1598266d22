// Changes of a setting, by its state in the broker and its value in the spec: a dynamic change, a restart, or nothing.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { Setting } from '../broker-admin.ts';
import { settingsPlan } from './settings-plan.ts';

const live: Setting = {
  name: 'x',
  type: 'number',
  readOnly: false,
  value: '5',
  altered: undefined,
  alteredForAll: undefined,
  started: undefined,
  fallback: '5',
};
const fixed: Setting = { ...live, readOnly: true };

type Row = readonly [what: string, wish: string | undefined, present: Partial<Setting>, expected: string];

function outcome(wish: string | undefined, present: Setting): string {
  const { change, restart } = settingsPlan(new Map(wish === undefined ? [] : [['x', wish]]), [present]);
  if (restart.length > 0) return 'restart';
  if (change === undefined) return 'nothing';
  return change.remove.length > 0 ? 'remove' : `set ${change.set.get('x')}`;
}

const changeable: readonly Row[] = [
  ['value as in the spec', '5', {}, 'nothing'],
  ['value in another notation', ' 5.0 ', {}, 'nothing'],
  ['another value', '6', {}, 'set 6'],
  ['another dynamic value for all brokers', '5', { value: '9', alteredForAll: '9' }, 'set 5'],
  ['not in the spec, no value set', undefined, {}, 'nothing'],
  ['not in the spec, dynamic value for this broker', undefined, { value: '9', altered: '9' }, 'remove'],
  ['not in the spec, dynamic for all brokers', undefined, { value: '9', alteredForAll: '9' }, 'nothing'],
  ['not in the spec, another static value', undefined, { value: '9', started: '9' }, 'set 5'],
  ['not in the spec, static value is the default', undefined, { started: '5' }, 'nothing'],
  ['not in the spec, static value already overridden', undefined, { altered: '5', started: '9' }, 'nothing'],
  ['not in the spec, override without a static value', undefined, { altered: '5' }, 'remove'],
  [
    'not in the spec, static value and dynamic value for all brokers',
    undefined,
    { value: '9', started: '8', alteredForAll: '9' },
    'nothing',
  ],
  ['not in the spec, static, no default', undefined, { value: '9', started: '9', fallback: null }, 'restart'],
];

for (const [what, wish, present, expected] of changeable) {
  test(`dynamic setting, ${what}: ${expected}`, () => {
    assert.equal(outcome(wish, { ...live, ...present }), expected);
  });
}

const readOnly: readonly Row[] = [
  ['value as in the spec', '5', {}, 'nothing'],
  ['another value', '6', {}, 'restart'],
  ['not in the spec', undefined, {}, 'nothing'],
  ['not in the spec, another static value', undefined, { value: '9', started: '9' }, 'restart'],
  ['not in the spec, static value is the default', undefined, { started: '5' }, 'nothing'],
];

for (const [what, wish, present, expected] of readOnly) {
  test(`read-only setting, ${what}: ${expected}`, () => {
    assert.equal(outcome(wish, { ...fixed, ...present }), expected);
  });
}

test('lists and booleans are compared regardless of notation, strings exactly', () => {
  const same = (type: Setting['type'], wish: string, value: string): string =>
    outcome(wish, { ...live, type, value, fallback: value });
  assert.equal(same('list', ' a , b', 'a,b'), 'nothing');
  assert.equal(same('list', 'b,a', 'a,b'), 'set b,a');
  assert.equal(same('boolean', 'TRUE', 'true'), 'nothing');
  assert.equal(same('text', 'A', 'a'), 'set A');
});

test('after a change is applied, no difference remains', () => {
  const first = settingsPlan(new Map([['x', '6']]), [live]);
  const text = first.change?.set.get('x') ?? null;
  assert.deepEqual(settingsPlan(new Map([['x', '6']]), [{ ...live, value: text, altered: text ?? '' }]), {
    change: undefined,
    restart: [],
  });
});

test('default.replication.factor changes by a restart, and a dynamic value of the user causes none', () => {
  const name = 'default.replication.factor';
  const present = [{ ...live, name, started: '1', value: '2', alteredForAll: '2' }];
  assert.deepEqual(settingsPlan(new Map([[name, '3']]), present), { change: undefined, restart: [name] });
  assert.deepEqual(settingsPlan(new Map([[name, '1']]), present), { change: undefined, restart: [] });
});
