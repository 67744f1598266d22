// Two teams apply, edit and delete resources at random, while calls to the brokers fail. Each effect in the brokers is checked against
// the limits of the team whose resource has caused it.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Prng } from '../../../../common/base/prng.ts';
import { BrokersUnavailableError } from '../../../../operator/runtime/brokers.ts';
import { consumerGroups, topics } from '../../../../operator/runtime/resources.ts';
import type { MemoryTopic } from '../memory-topics.ts';
import { TeamFixture, teams } from './team-fixture.ts';

const maxPartitions = 6;
const maxStoredBytes = 120;
const names = ['a-1', 'a-2', 'b-1', 'b-2', 'shared', 'offsets'];
const internal = '__consumer_offsets';

type TopicsByName = ReadonlyMap<string, MemoryTopic>;

const mayUse = (team: string, name: string): boolean => name === 'shared' || name.startsWith(`${team}-`);
const teamOf = (topic: MemoryTopic | undefined): string | undefined => topic?.owner.split('/')[1];
const textOf = (value: unknown): string =>
  JSON.stringify(value, (_key, part: unknown) => (part instanceof Map ? [...part] : part));

function totalOf(all: TopicsByName, team: string, perPartition: (topic: MemoryTopic) => number): number {
  const own = [...all.values()].filter((topic) => teamOf(topic) === team);
  return own.reduce((sum, topic) => sum + topic.partitions.length * perPartition(topic), 0);
}

function* topicViolations(
  team: string,
  call: string,
  before: TopicsByName,
  after: TopicsByName,
): Generator<string> {
  for (const name of new Set([...before.keys(), ...after.keys()])) {
    const states = [before.get(name), after.get(name)];
    if (textOf(states[0]) === textOf(states[1])) continue;
    if (!mayUse(team, name)) yield name === internal ? 'internal topic' : 'topic name';
    if (states.some((state) => (teamOf(state) ?? team) !== team)) yield 'owner';
  }
  if (totalOf(after, team, () => 1) > maxPartitions) yield 'partitions';
  const retained = ({ overrides }: MemoryTopic): number =>
    Number(overrides.get('retention.bytes') ?? Infinity);
  // An undeleted topic has its old retention until the next plan.
  const allowed = call === 'undelete' ? Infinity : Math.max(maxStoredBytes, totalOf(before, team, retained));
  if (totalOf(after, team, retained) > allowed) yield 'bytes';
}

/** Returns the set that collects the violations. */
function watch({ brokers, groups, driver }: TeamFixture, prng: Prng, reached: Set<string>): Set<string> {
  const violations = new Set<string>();
  let before: TopicsByName = structuredClone(brokers.topics);
  brokers.intercept = ({ call }, when) => {
    if (when === 'after' && !call.startsWith('observe')) {
      const team = driver.currentKey!.namespace;
      for (const one of topicViolations(team, call, before, brokers.topics)) violations.add(one);
      before = structuredClone(brokers.topics);
      reached.add(call);
    }
    if (prng.chance(0.02)) throw new BrokersUnavailableError('the connection is lost');
  };
  groups.intercept = (call) => {
    const { namespace, name } = driver.currentKey!;
    const deadLetters = groups.configs.get(name)?.get('errors.deadletterqueue.topic.name');
    if (!mayUse(namespace, name)) violations.add('group name');
    else if (name !== 'shared' && !mayUse(namespace, deadLetters ?? name)) violations.add('dead letters');
    reached.add(call);
    if (prng.chance(0.02)) throw new BrokersUnavailableError('the connection is lost');
  };
  return violations;
}

async function editAtRandom(fixture: TeamFixture, prng: Prng): Promise<void> {
  const team = prng.pick(teams);
  const name = prng.chance(0.5) ? `${team}-${prng.pick([1, 2])}` : prng.pick(names);
  const path = `${team}/${name}`;
  const deletionPolicy = prng.pick(['Delete', 'Retain']);
  const draw = prng.below(10);
  if (draw < 5) {
    const config = {
      ...(prng.chance(0.9) && { 'retention.bytes': prng.pick([5, 20, 50]) }),
      'retention.ms': prng.pick(['1', '2', '3', 'forbidden']),
    };
    const adoption = prng.pick(['Forbid', 'Adopt', 'TakeOver']);
    const topicName = name === 'offsets' ? internal : name;
    fixture.put(topics, path, {
      topicName,
      partitions: prng.pick([1, 2, 4]),
      config,
      adoption,
      deletionPolicy,
    });
  } else if (draw < 6) {
    const request = name.endsWith('2')
      ? { share: { deadLetters: { topic: prng.pick(names) } } }
      : { reset: { id: `r${prng.uint32()}`, to: 'Latest', dryRun: false } };
    fixture.put(consumerGroups, path, { ...request, deletionPolicy });
  } else if (draw < 8) await fixture.drop(prng.pick([topics, topics, consumerGroups]), path);
  else await fixture.undelete(path);
}

async function violationsOf(
  fixture: TeamFixture,
  seed: number,
  reached = new Set<string>(),
): Promise<string[]> {
  const prng = new Prng(seed);
  fixture.brokers.undeleteMs = 1000;
  fixture.brokers.make(internal);
  for (const name of ['a-1', 'b-1', 'shared']) fixture.groups.add(name, [[5, 10]]);
  const violations = watch(fixture, prng.fork(), reached);
  for (let step = 0; step < 100; step++) {
    await editAtRandom(fixture, prng);
    if (prng.chance(0.5)) await fixture.driver.elapse(prng.pick([0, 0, 1000, 60_000]));
  }
  return [...violations];
}

test('no sequence of edits takes a team beyond its limits', async () => {
  const reached = new Set<string>();
  for (let seed = 1; seed <= 20; seed++) {
    const fixture = new TeamFixture(seed).limit({ maxPartitions, maxStoredBytes });
    assert.deepEqual(await violationsOf(fixture, seed, reached), [], `seed ${seed}`);
  }
  for (const call of [
    'create',
    'grow',
    'fold',
    'configure',
    'own',
    'delete',
    'undelete',
    'reset',
    'alterSettings',
  ])
    assert.ok(reached.has(call), `no seed reaches ${call}`);
});

test('without limits, the same edits break each rule', async () => {
  const found = new Set<string>();
  for (let seed = 1; seed <= 4; seed++)
    for (const one of await violationsOf(new TeamFixture(seed), seed)) found.add(one);
  assert.deepEqual([...found].toSorted(), [
    'bytes',
    'dead letters',
    'group name',
    'internal topic',
    'owner',
    'partitions',
    'topic name',
  ]);
});
