// The times of update windows, also across midnight and the end of the week.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { WallMs } from '../../../common/base/brand.ts';
import { updateWindowPattern } from '../../api/v1alpha1/broker-cluster.ts';
import { mayUpdate } from './update-windows.ts';

/** 2026-01-03 is a Saturday. */
const at = (time: string): WallMs => Date.parse(`2026-01-${time}:00Z`) as WallMs;

test('a window is open from its start for its duration, in UTC', () => {
  const cases: readonly (readonly [string, string, boolean])[] = [
    ['Sat 02:00/4h', '03T01:59', false],
    ['Sat 02:00/4h', '03T02:00', true],
    ['Sat 02:00/4h', '03T05:59', true],
    ['Sat 02:00/4h', '03T06:00', false],
    ['Sat 02:00/4h', '04T02:00', false],
    ['Sat 22:30/8h', '04T06:29', true],
    ['Sat 22:30/8h', '04T06:30', false],
    ['Sun 23:00/2h', '05T00:59', true],
    ['Daily 23:00/2h', '07T00:59', true],
    ['Daily 23:00/2h', '07T01:00', false],
    ['Daily 00:00/24h', '07T13:00', true],
  ];
  for (const [window, time, isOpen] of cases) {
    assert.match(window, new RegExp(updateWindowPattern));
    assert.equal(mayUpdate([window], at(time)), isOpen, `${window} at ${time}`);
  }
  assert.ok(mayUpdate([], at('03T00:00')));
  assert.ok(mayUpdate(['Mon 01:00/1h', 'Sat 02:00/4h'], at('03T02:00')));
});

test('other texts are not accepted', () => {
  for (const text of ['Sat 2:00/4h', 'Sat 24:00/4h', 'Sat 02:00/25h', 'Sat 02:00', 'Saturday 02:00/4h'])
    assert.doesNotMatch(text, new RegExp(updateWindowPattern));
});
