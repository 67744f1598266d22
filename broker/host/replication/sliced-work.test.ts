/** Steps keep their order, and no turn runs more of them than allowed. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SlicedWork } from './sliced-work.ts';

/** Work with two steps a turn. `ran` has the name of each step, in capitals if it ran late. */
function setUp() {
  const callbacks: (() => void)[] = [];
  const work = new SlicedWork({ atEndOfTurn: (callback) => void callbacks.push(callback) }, 2);
  const ran: string[] = [];
  const run = (names: string): void => {
    for (const name of names) work.run((isLate) => void ran.push(isLate ? name.toUpperCase() : name));
  };
  const endTurn = (): void => {
    for (const callback of callbacks.splice(0)) callback();
  };
  return { work, run, endTurn, ran: () => ran.join('') };
}

test('the first steps run at once, the others in slices and in order', async () => {
  const { work, run, endTurn, ran } = setUp();
  run('abcde');
  assert.equal(ran(), 'ab');
  const done = work.untilDone();
  assert.notEqual(done, undefined);
  endTurn();
  run('f');
  assert.equal(ran(), 'abCD');
  endTurn();
  await done;
  assert.equal(work.untilDone(), undefined);
  run('gh');
  assert.equal(ran(), 'abCDEFgh');
});

test('a step that a late step adds runs after those that wait', () => {
  const { work, run, endTurn, ran } = setUp();
  run('ab');
  work.run(() => run('d'));
  run('c');
  endTurn();
  endTurn();
  assert.equal(ran(), 'abCD');
});

test('after close, no step waits', () => {
  const { work, run, ran } = setUp();
  run('abc');
  work.close();
  run('def');
  assert.equal(ran(), 'abCdef');
});
