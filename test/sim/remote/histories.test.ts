/** Checks the invariants of docs/internals/histories.md. Each round has some work, a restore point, and a loss. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../common/base/prng.ts';
import { inCi, seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { emptyLog, HistoryModel } from './history-model.ts';

const steps = ['write', 'send', 'upload', 'deleteRecords', 'deleteObjects', 'failOver', 'takePoint'] as const;
type Work = readonly (typeof steps)[number][];
type Loss = readonly [name: string, run: (model: HistoryModel) => Promise<void> | void];

const works: readonly Work[] = [
  [],
  ['write', 'send'],
  ['write', 'upload'],
  ['write', 'deleteRecords', 'write', 'upload'],
  ['write', 'upload', 'failOver', 'deleteRecords', 'write', 'upload'],
  ['write', 'upload', 'deleteRecords', 'deleteObjects'],
];

function lossesOf({ points, replicas, superseded }: HistoryModel): Loss[] {
  const restores = points.flatMap((point, at): Loss[] => [
    [`restore ${at}`, (model) => model.restore(point, true)],
    [`restore ${at} untiered`, (model) => model.restore(point, false)],
    [`restore ${at} without notes`, (model) => Object.assign(model, { notes: [] }).restore(point, true)],
  ]);
  const elections = [emptyLog, ...replicas].flatMap((replica, at): Loss[] => [
    [`elect ${at}`, (model) => model.elect(replica, true)],
    [`elect ${at} in an outage`, (model) => model.elect(replica, false)],
  ]);
  const takeback: Loss = ['take back', (model) => model.takeBack()];
  return [...restores, ...elections, ...(superseded ? [takeback] : [])];
}

function after(before: HistoryModel, work: Work): HistoryModel {
  const model = before.copy();
  for (const step of work) model[step]();
  model.takePoint();
  return model;
}

/** Plays all choices of each round, or one random choice with `prng`. */
async function explore(before: HistoryModel, rounds: number, path: string, prng?: Prng): Promise<void> {
  if (rounds === 0) return;
  for (const work of prng ? [[prng.pick(steps), ...prng.pick(works), prng.pick(steps)]] : works) {
    const worked = after(before, work);
    const losses = lossesOf(worked);
    for (const [name, run] of prng ? [prng.pick(losses)] : losses) {
      const model = worked.copy();
      const longer = `${path}\n${work.join(', ')}; ${name}`;
      try {
        await run(model);
      } catch (cause) {
        assert.fail(new Error(longer, { cause }));
      }
      await explore(model, rounds - 1, longer, prng);
    }
  }
}

const start = after(new HistoryModel(), ['write', 'upload']);
const rounds = inCi(2, 3);

test(`no sequence of ${rounds} losses mixes two histories, or leaves a lost record without an invalidation`, () =>
  explore(start, rounds, 'these rounds fail:'));

test('no random sequence of 7 losses does so', async () => {
  const first = seedOfRun(1);
  for (let seed = first; seed < first + seedCount(inCi(400, 1_500)); seed++)
    await explore(start, 7, `seed ${seed} fails:`, new Prng(seed));
});

test('a partition that no point has saved does not continue with the objects that a takeback has marked', async () => {
  let model = start.copy();
  await model.restore(model.log, true);
  model = after(model, ['write', 'upload']);
  model.takeBack();
  await model.restore(emptyLog, true);
  assert.deepEqual(model.log.truth, [0]);
});

test('a restore serves the deleted records that only older trailers connect with the newest one', async () => {
  const epoch: Work = ['failOver', 'write', 'upload', 'deleteRecords', 'write', 'upload'];
  const model = after(start, [...epoch, ...epoch]);
  await model.restore(start.log, true);
  assert.deepEqual([model.log.startOffset, model.log.truth], [0, [0, 1, 1, 2, 2]]);
});
