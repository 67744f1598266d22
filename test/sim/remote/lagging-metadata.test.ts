// A broker lists a restore point before its metadata knows that the point has begun.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { restoreStateRecords } from '../../../broker/core/metadata/feature-records/restore-state.ts';
import { type ListedPoint, pointId } from '../../../broker/features/bucket/rules/point-key.ts';
import { Ownership, type OwnershipOptions } from '../../../broker/features/bucket/owner/ownership.ts';
import { imageOf } from '../../../broker/features/bucket/rules/point-format.ts';

test('a broker whose metadata lagged behind a restore point owns its objects again as soon as it has caught up', async () => {
  let image = imageOf(restoreStateRecords({ begun: 2 }));
  let listings = 0;
  const listWithTerms = (): Promise<{ points: Partial<ListedPoint>[]; terms: [] }> => {
    listings++;
    return Promise.resolve({ points: [{ id: pointId('', 3), key: 'third' }], terms: [] });
  };
  const ownership = new Ownership({
    ports: { clock: { monotonic: () => 0, wall: () => 0 }, logger: { info: () => {}, error: () => {} } },
    metadata: { image: () => image },
    store: { listWithTerms },
    periodMs: 10_000,
    isProven: () => false,
  } as unknown as OwnershipOptions);
  await ownership.refresh();
  await ownership.refresh();
  assert.deepEqual([ownership.problem?.reason, listings], ['superseded', 1]);
  image = imageOf(restoreStateRecords({ begun: 3 }));
  await ownership.refresh();
  assert.equal(ownership.isConfirmed, true);
});
