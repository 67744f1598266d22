// The choice of the next pod to replace: one at a time, failing pods first, and none while another pod is missing or starting.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { WallMs } from '../../../common/base/brand.ts';
import { simEpochMs } from '../../../test/sim/world/sim-clock.ts';
import type { BrokerFacts } from '../facts.ts';
import { settingsAnnotation, templateAnnotation } from '../objects/names.ts';
import { type RestartWish, restartPlan } from './restart-plan.ts';

interface State {
  readonly template?: string;
  readonly settings?: string;
  readonly ready?: boolean;
  readonly terminating?: boolean;
  readonly crashing?: boolean;
  /** Reported by the broker; undefined if it does not respond. */
  readonly serving?: boolean;
  readonly ill?: boolean;
  readonly startedAt?: string;
}

function broker(id: number, state: State): BrokerFacts {
  const { template = 'new', settings = 'new', ready = true, terminating = false, crashing = false } = state;
  return {
    id,
    pod: {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: {
        name: `b-${id}`,
        annotations: { [templateAnnotation]: template, [settingsAnnotation]: settings },
        ...(terminating ? { deletionTimestamp: '2026-01-01T00:00:00Z' } : {}),
      },
      status: {
        conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
        containerStatuses: [
          {
            name: 'broker',
            state: crashing
              ? { waiting: { reason: 'CrashLoopBackOff' } }
              : { running: { startedAt: state.startedAt ?? '2026-01-01T00:00:00Z' } },
            lastState: crashing ? { terminated: { exitCode: 1 } } : {},
          },
        ],
      },
    },
    identity:
      state.serving === undefined
        ? undefined
        : {
            id,
            clusterId: 'c',
            version: '1',
            serving: state.serving,
            health: state.ill === true ? 'the disk failed' : '',
            restartHelps: state.ill === true,
          },
    settings: undefined,
  };
}

const old: State = { template: 'old' };
/** One hour after the start of the brokers. */
const now = (simEpochMs + 3_600_000) as WallMs;

interface Conditions {
  readonly leader?: number;
  /** What updates wait for. */
  readonly updates?: string;
  readonly zones?: readonly string[];
}

/** Returns the next pod with the reason, or what the restart waits for. */
function outcome(
  states: readonly State[],
  replicas = states.length,
  fixed: readonly string[] = [],
  { leader, updates = '', zones = [] }: Conditions = {},
): string {
  const { next, together, waitsFor, outdated, updatesWaitFor } = restartPlan({
    brokers: states.map((state, index) => broker(index, state)),
    replicas,
    marksOf: () => ({ template: 'new', settings: 'new', clusterId: '', peers: '', restartedAt: '' }),
    quorumLeader: leader,
    now,
    updatesWaitFor: updates,
    zones: new Map(zones.map((zone, id) => [id, zone])),
    hasDeletedClaim: () => false,
    restartSettingsOf: () => fixed,
  });
  const namesOf = (wishes: readonly RestartWish[]): string =>
    wishes.map(({ broker: { pod } }) => pod.metadata.name).join(' and ');
  if (next !== undefined) return `${namesOf([next, ...together])}: ${next.why}`;
  if (updatesWaitFor !== '') return `updates wait for ${updatesWaitFor}`;
  return outdated.length === 0 ? 'nothing' : `waits for ${waitsFor}`;
}

const changed = 'its pod template changed';

test('outdated pods are replaced one after the other, sorted by name', () => {
  assert.equal(outcome([{}, {}, {}]), 'nothing');
  assert.equal(outcome([old, old, old]), `b-0: ${changed}`);
  assert.equal(outcome([{}, old, old]), `b-1: ${changed}`);
  assert.equal(outcome([old, old, {}]), `b-0: ${changed}`, 'a stale store chooses the same pod again');
});

test('the leader of the metadata quorum comes last', () => {
  assert.equal(outcome([old, old, old], 3, [], { leader: 0 }), `b-1: ${changed}`);
  assert.equal(outcome([old, {}, {}], 3, [], { leader: 0 }), `b-0: ${changed}`);
});

test('all brokers of a zone may restart together, and the zone of the leader comes last', () => {
  const zones = ['a', 'b', 'a', 'b', 'c'];
  const five = [old, old, old, old, old];
  assert.equal(outcome(five, 5, [], { zones }), `b-0 and b-2: ${changed}`);
  assert.equal(outcome(five, 5, [], { zones, leader: 2 }), `b-1 and b-3: ${changed}`);
  assert.equal(outcome([{}, old, old, {}, {}], 5, [], { zones, leader: 2 }), `b-1: ${changed}`);
  assert.equal(
    outcome([{ ready: false }, old, old, old, old], 5, [], { zones }),
    'waits for pod b-0 to be ready',
  );
});

test('updates wait until they are allowed, and repairs do not', () => {
  const forbidden = (...states: State[]): string =>
    outcome(states, states.length, [], { updates: 'the window' });
  assert.equal(forbidden(old, old), 'updates wait for the window');
  assert.equal(forbidden(old, { ...old, ready: false, crashing: true }), `b-1: ${changed}`);
  assert.equal(forbidden(old, { serving: true, ill: true }), 'b-1: the disk failed');
});

test('waits for pods that are terminating, missing or starting', () => {
  assert.equal(outcome([{ terminating: true }, old, {}]), 'waits for pod b-0 to terminate');
  assert.equal(outcome([{}, old], 3), 'waits for missing pods to be created');
  assert.equal(outcome([{ ready: false }, old, {}]), 'waits for pod b-0 to be ready');
  assert.equal(outcome([{ ready: false, serving: false }, old, {}]), 'waits for pod b-0 to be ready');
  assert.equal(outcome([{ crashing: true, ready: false }, old, {}]), 'waits for pod b-0 to be ready');
});

test('a failing pod is replaced first, and a broker that recovers its logs is not interrupted', () => {
  assert.equal(outcome([old, { ...old, ready: false, crashing: true }, {}]), `b-1: ${changed}`);
  assert.equal(outcome([old, { ...old, ready: false, serving: true }, {}]), `b-1: ${changed}`);
  assert.equal(outcome([old, { ...old, ready: false, serving: false }, {}]), 'waits for pod b-1 to be ready');
});

test('changed settings cause a restart only if the broker cannot apply them while it runs', () => {
  const settings: State = { settings: 'old' };
  assert.equal(outcome([settings]), 'nothing');
  assert.equal(outcome([settings], 1, ['num.partitions']), 'b-0: a change of num.partitions needs a restart');
  assert.equal(outcome([{ ...settings, ready: false, serving: false }]), 'nothing');
  assert.equal(
    outcome([{ ...settings, ready: false, crashing: true }]),
    'b-0: it cannot run with its old settings',
  );
  assert.equal(
    outcome([{}], 1, ['num.partitions']),
    'nothing',
    'the pod has already started with these settings',
  );
});

test('a broker whose problem a restart can fix is replaced, but not within ten minutes after its start', () => {
  const ill: State = { serving: true, ill: true };
  assert.equal(outcome([{}, ill, ill]), 'b-1: the disk failed');
  assert.equal(outcome([{ ready: false }, ill]), 'waits for pod b-0 to be ready');
  assert.equal(outcome([{ ...ill, startedAt: '2026-01-01T00:55:00Z' }]), 'nothing');
});
