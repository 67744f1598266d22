// Volume claims compared with spec.storage: which ones are expanded, and the condition StorageMatches.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { PersistentVolumeClaim } from '../objects/objects.ts';
import { mustMigrate, storageCondition, volumeChanges } from './storage-plan.ts';

interface State {
  readonly request: string;
  readonly capacity?: string;
  readonly className?: string;
  readonly going?: boolean;
}

const claim = ({ request, capacity, className = 'fast', going = false }: State): PersistentVolumeClaim => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data-a-0', ...(going ? { deletionTimestamp: '2026-01-01T00:00:00Z' } : {}) },
  spec: { storageClassName: className, resources: { requests: { storage: request } } },
  status: capacity === undefined ? {} : { capacity: { storage: capacity } },
});

function outcome(size: string, states: readonly State[]): string {
  const storage = { size, className: 'fast', migrate: false, deletionPolicy: 'Retain' } as const;
  const claims = states.map(claim);
  const grown = volumeChanges(storage, claims).map(({ what }) => what.replace(/^expand .* from /, ''));
  const { status, reason } = storageCondition(storage, claims, undefined);
  return [...grown, `${status} ${reason}`].join(', ');
}

const table: readonly (readonly [string, string, readonly State[], string])[] = [
  ['no claims yet', '10Gi', [], 'Unknown NoVolumes'],
  ['size as in the spec', '10Gi', [{ request: '10Gi', capacity: '10Gi' }], 'True AsAsked'],
  ['same size in another notation', '10Gi', [{ request: '10240Mi', capacity: '10Gi' }], 'True AsAsked'],
  ['not bound yet', '10Gi', [{ request: '10Gi' }], 'Unknown NotBound'],
  ['too small and not bound yet', '20Gi', [{ request: '10Gi' }], 'Unknown NotBound'],
  ['the provisioner gave a larger volume', '10Gi', [{ request: '10Gi', capacity: '100Gi' }], 'True AsAsked'],
  ['the volume is already large enough', '20Gi', [{ request: '10Gi', capacity: '100Gi' }], 'True AsAsked'],
  ['too small', '20Gi', [{ request: '10Gi', capacity: '10Gi' }], '10Gi to 20Gi, False Growing'],
  ['expansion requested, but not finished', '20Gi', [{ request: '20Gi', capacity: '10Gi' }], 'False Growing'],
  ['expanded outside of the spec', '10Gi', [{ request: '30Gi', capacity: '30Gi' }], 'False LargerThanAsked'],
  [
    'another class, and too small',
    '20Gi',
    [{ request: '10Gi', capacity: '10Gi', className: 'slow' }],
    '10Gi to 20Gi, False ClassDiffers',
  ],
  [
    'one too small, one too large: the first is expanded, the second is reported',
    '20Gi',
    [
      { request: '10Gi', capacity: '10Gi' },
      { request: '30Gi', capacity: '30Gi' },
    ],
    '10Gi to 20Gi, False LargerThanAsked',
  ],
  ['being deleted', '20Gi', [{ request: '10Gi', capacity: '10Gi', going: true }], 'False ClaimTerminating'],
];

for (const [what, size, states, expected] of table) {
  test(`volumes: ${what}`, () => assert.equal(outcome(size, states), expected));
}

test('with `migrate`, brokers with another class or a larger volume are replaced, and their volumes do not grow', () => {
  const storage = { size: '20Gi', className: 'fast', migrate: true, deletionPolicy: 'Retain' } as const;
  const claims = [
    claim({ request: '10Gi', capacity: '10Gi', className: 'slow' }),
    claim({ request: '30Gi', capacity: '30Gi' }),
    claim({ request: '20Gi', capacity: '20Gi' }),
    claim({ request: '30Gi' }),
  ];
  assert.deepEqual(
    claims.map((each) => mustMigrate(each, storage)),
    [true, true, false, false],
  );
  assert.deepEqual(volumeChanges(storage, claims), []);
  const { status, reason, message } = storageCondition(storage, claims, undefined);
  assert.equal(`${status} ${reason}`, 'False Migrating');
  assert.match(message, /class fast with 20Gi\. Left to replace: data-a-0 \(10Gi\), data-a-0 \(30Gi\)\.$/);
});

test('a rejected expansion is reported with the message of Kubernetes and a solution', () => {
  const storage = { size: '20Gi', migrate: false, deletionPolicy: 'Retain' } as const;
  const claims = [claim({ request: '10Gi', capacity: '10Gi' })];
  const [change] = volumeChanges(storage, claims);
  const refused = { change: change!, message: 'not supported' };
  const { status, reason, message } = storageCondition(storage, claims, refused);
  assert.equal(`${status} ${reason}`, 'False CannotGrow');
  assert.match(message, /not supported.*storage class.*spec\.storage\.size/);
});
