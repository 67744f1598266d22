/** The start position of a group: committed offset, timestamp, earliest or latest. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { record } from '../../../support/wire/batch.ts';
import type { Scenario } from './scenario.ts';
import { partitionsOf, type ScenarioRun } from './scenario-run.ts';

const partitions = 4;

const readsNoneOf = (read: readonly string[], of: readonly string[]): boolean =>
  !read.some((place) => of.includes(place));

async function resume(run: ScenarioRun): Promise<void> {
  const topic = await run.topic(partitions);
  const options = { topics: [topic], autoCommitMs: null };
  const first = await run.join(options);
  const committed = await run.write(topic, partitions);
  await run.untilRead([first], committed);
  await first.commit();
  const uncommitted = await run.write(topic, partitions);
  await run.untilRead([first], uncommitted);
  await run.leave(first);
  const second = await run.join(options);
  const later = await run.write(topic, partitions);
  await run.untilRead([second], [...uncommitted, ...later]);
  assert.ok(readsNoneOf(second.places, committed), 'it must start after the committed offsets');
}

async function resumeAutomatically(run: ScenarioRun): Promise<void> {
  const topic = await run.topic(partitions);
  const first = await run.join({ topics: [topic] });
  const early = await run.write(topic, partitions);
  await run.untilRead([first], early);
  await run.untilCommitted(topic, partitions);
  await run.leave(first);
  const second = await run.join({ topics: [topic] });
  const later = await run.write(topic, partitions);
  await run.untilRead([second], later);
  assert.ok(readsNoneOf(second.places, early), 'it must start after the committed offsets');
}

async function seekByTime(run: ScenarioRun): Promise<void> {
  const topic = await run.topic(partitions);
  const member = await run.join({ topics: [topic] });
  const start = Date.now() - 3_600_000;
  const early: string[] = [];
  const late: string[] = [];
  for (let partition = 0; partition < partitions; partition++) {
    for (let minute = 0; minute < 6; minute++) {
      const one = record(`minute ${minute}`, { timestamp: start + minute * 60_000 });
      (minute < 3 ? early : late).push(...(await run.writeBatch(topic, partition, [one])));
    }
  }
  await run.untilRead([member], [...early, ...late]);
  await run.untilShared([member], partitionsOf(topic, partitions));
  const before = member.records.length;
  await member.seekToTime(start + 2 * 60_000 + 1);
  await run.until('it reads the records since that time again', () => {
    const again = member.places.slice(before);
    return late.every((place) => again.includes(place));
  });
  assert.ok(readsNoneOf(member.places.slice(before), early), 'it must not read older records');
}

async function earliest(run: ScenarioRun): Promise<void> {
  const topic = await run.topic(partitions);
  const old = await run.write(topic, partitions);
  const member = await run.join({ topics: [topic], reset: 'earliest' });
  await run.untilRead([member], old);
}

async function latest(run: ScenarioRun): Promise<void> {
  const topic = await run.topic(partitions);
  const old = await run.write(topic, partitions);
  const member = await run.join({ topics: [topic], reset: 'latest' });
  await run.untilShared([member], partitionsOf(topic, partitions));
  // Only a received record shows that the member already reads a partition.
  const stop = run.load(topic, partitions);
  await run.until('it reads from each partition', () => {
    return new Set(member.records.map(({ partition }) => partition)).size === partitions;
  });
  await stop();
  const later = await run.write(topic, partitions);
  await run.untilRead([member], later);
  await sleep(200);
  assert.ok(readsNoneOf(member.places, old), 'it must start at the end of the log');
}

export const startPositions: readonly Scenario[] = [
  { title: 'commit, restart, resume', run: resume },
  { title: 'automatic commits, restart, resume', run: resumeAutomatically },
  { title: 'seek by time', run: seekByTime },
  { title: 'reset to earliest', run: earliest },
  { title: 'reset to latest', run: latest },
];
