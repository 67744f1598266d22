/** Subscribed topics are created, get more partitions, or are deleted. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { record } from '../../../support/wire/batch.ts';
import type { Scenario } from './scenario.ts';
import { partitionsOf, type ScenarioRun } from './trial.ts';

/** Clients refresh their metadata every second. After this time each member has seen a change. */
const metadataSettledMs = 2_500;

async function pattern(trial: ScenarioRun): Promise<void> {
  const one = await trial.topic(2, 'match-one');
  const two = await trial.topic(2, 'match-two');
  const other = await trial.topic(1, 'other');
  const member = await trial.join({ pattern: `^${trial.prefix}-match-.*` });
  await trial.untilShared([member], [...partitionsOf(one, 2), ...partitionsOf(two, 2)]);
  await trial.write(other, 1);
  const written = [...(await trial.write(one, 2)), ...(await trial.write(two, 2))];
  await trial.untilRead([member], written);
  const { places, history, failures } = member;
  // A member that has lost its partitions, as after a failure of the coordinator, reads uncommitted positions again.
  const hasRebalanced = history.some(({ event }) => event !== 'assigned');
  const read = hasRebalanced ? [...new Set(places)] : places;
  assert.deepEqual(read.toSorted(), written.toSorted(), JSON.stringify({ places, history, failures }));
}

async function newTopic(trial: ScenarioRun): Promise<void> {
  const one = await trial.topic(2, 'match-one');
  const member = await trial.join({ pattern: `^${trial.prefix}-match-.*` });
  await trial.untilShared([member], partitionsOf(one, 2));
  const two = await trial.topic(2, 'match-two');
  await trial.untilShared([member], [...partitionsOf(one, 2), ...partitionsOf(two, 2)]);
  const written = [...(await trial.write(one, 2)), ...(await trial.write(two, 2))];
  await trial.untilRead([member], written);
}

/** The member starts at the latest offset, and records arrive before it knows their partitions. Apache Kafka loses them. */
async function newPartitions(trial: ScenarioRun): Promise<void> {
  const topic = await trial.topic(2);
  const member = await trial.join({ topics: [topic], reset: 'latest' });
  await trial.untilShared([member], partitionsOf(topic, 2));
  await trial.requests.createPartitions(topic, 4);
  const records = Array.from({ length: 500 }, () => record('early'));
  const early = (
    await Promise.all([2, 3].map((partition) => trial.writeBatch(topic, partition, records)))
  ).flat();
  await trial.untilShared([member], partitionsOf(topic, 4));
  if (process.env['CAUDAL_PEER'] !== 'kafka') return trial.untilRead([member], early);
  await sleep(metadataSettledMs);
  await trial.untilRead([member], await trial.write(topic, 4));
  const skipped = new Set(early).difference(new Set(member.places));
  console.log(`${trial.column.name} has skipped ${skipped.size} of ${early.length} records`);
}

async function deletedTopic(trial: ScenarioRun): Promise<void> {
  const kept = await trial.topic(2, 'kept');
  const gone = await trial.topic(2, 'gone');
  // With automatic commits, some clients block for a long time on the commit for the deleted topic.
  const member = await trial.join({ topics: [kept, gone], autoCommitMs: null });
  await trial.untilShared([member], [...partitionsOf(kept, 2), ...partitionsOf(gone, 2)]);
  const before = [...(await trial.write(kept, 2)), ...(await trial.write(gone, 2))];
  await trial.untilRead([member], before);
  await trial.requests.deleteTopic(gone);
  await sleep(metadataSettledMs);
  const after = await trial.write(kept, 2);
  await trial.untilRead([member], after);
}

export const subscriptions: readonly Scenario[] = [
  { title: 'subscription by regular expression', run: pattern },
  { title: 'a new topic that matches the regular expression', run: newTopic },
  { title: 'new partitions are discovered', run: newPartitions },
  { title: 'one of two topics is deleted', run: deletedTopic },
];
