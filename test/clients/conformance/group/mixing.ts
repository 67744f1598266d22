/** Different clients in one group. They need an assignor with the same name and behaviour. */
import assert from 'node:assert/strict';
import { confluent, java } from '../clients.ts';
import type { Scenario } from './scenario.ts';
import { partitionsOf, type ScenarioRun } from './scenario-run.ts';

const partitions = 4;

/** The other client is the Java client, or librdkafka if the Java client is under test. Each client is the group leader once. */
async function beside(run: ScenarioRun): Promise<void> {
  const { agreesOn, kind, protocol } = run.column;
  assert.ok(agreesOn !== undefined, 'the column must name a common assignor');
  const topic = await run.topic(partitions);
  const all = partitionsOf(topic, partitions);
  const options = { topics: [topic], ...(protocol === 'classic' ? { assignor: agreesOn } : {}) };
  const other = await run.fixture.client(kind === java ? confluent : java);
  const leader = await run.joinThrough(other, options);
  await run.untilShared([leader], all);
  const own = await run.join(options);
  await run.untilShared([leader, own], all);
  const first = await run.write(topic, partitions);
  await run.untilRead([leader, own], first);
  await run.leave(leader);
  await run.untilShared([own], all);
  const follower = await run.joinThrough(other, options);
  await run.untilShared([own, follower], all);
  const second = await run.write(topic, partitions);
  await run.untilRead([own, follower], second);
}

/**
 * A group can migrate to the KIP-848 protocol and back while it consumes. During the migration it has members of both protocols.
 */
async function migration(run: ScenarioRun): Promise<void> {
  const topic = await run.topic(partitions);
  const all = partitionsOf(topic, partitions);
  const options = { topics: [topic] };
  const otherProtocol = run.column.protocol === 'classic' ? 'consumer' : 'classic';
  const clientOfOther = await run.fixture.client(java);
  const own = await run.join(options);
  await run.untilShared([own], all);
  const other = await run.joinThrough(clientOfOther, { ...options, protocol: otherProtocol });
  await run.untilShared([own, other], all);
  const first = await run.write(topic, partitions);
  await run.untilRead([own, other], first);
  await run.leave(other);
  await run.untilShared([own], all);
  const again = await run.joinThrough(clientOfOther, { ...options, protocol: otherProtocol });
  await run.untilShared([own, again], all);
  await run.leave(own);
  await run.untilShared([again], all);
  const second = await run.write(topic, partitions);
  await run.untilRead([again], second);
}

export const mixing: readonly Scenario[] = [
  { title: 'one group with another client', run: beside },
  { title: 'classic and KIP-848 members in one group', run: migration },
];
