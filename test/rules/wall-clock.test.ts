// Stored data expires by `expiryTime(clock)`, never by `clock.wall()`. So each reading of the wall clock in a
// broker needs a decision. docs/internals/sick-brokers.md explains both times.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { type SourceFile, trackedFiles } from '../support/repository.ts';

/** These files remove nothing. */
const exempt = /^broker\/(?:admin|observe)\/|\.test\.ts$/;

/** The number of readings in each file. */
const readings: Readonly<Record<string, number>> = {
  // They date new data.
  'features/backups/points/give-back.ts': 3,
  'features/backups/points/point-driver.ts': 3,
  'features/backups/restore/first-snapshot.ts': 1,
  'features/backups/restore/restore-invalidations.ts': 1,
  'features/backups/restore/restore-plan.ts': 1,
  'features/backups/topic-restore/partition-fill.ts': 1,
  'features/bucket/invalid/inherited-point-files.ts': 1,
  'features/bucket/invalid/invalid-review.ts': 1,
  'features/bucket/kept/bucket-destruction.ts': 1,
  'features/bucket/points/heartbeat.ts': 1,
  'features/bucket/removed-objects.ts': 1,
  'features/mirror/copy/copy-writer.ts': 1,
  'features/mirror/driver/mirror-requests.ts': 1,
  'features/mirror/groups/offset-store.ts': 1,
  'features/mirror/leader/log-reset.ts': 1,
  'features/registry/schemas-writer.ts': 2,
  'features/share-groups/leader/dead-letters.ts': 1,
  'features/tiering/invalid/kept-objects.ts': 1,
  'features/tiering/invalid/start-notes.ts': 1,
  'features/tiering/invalid/unclean-recoveries.ts': 2,
  'features/tiering/upload/garbage-deletion.ts': 1,
  'features/tiering/upload/object-uploads.ts': 1,
  'host/controller/controller-host.ts': 1,
  'host/coordinator/transaction-markers.ts': 2,
  'host/metadata-log/metadata-log.ts': 2,
  'host/raft/quorum-node.ts': 1,
  'host/raft/quorum-recovery.ts': 2,
  'host/raft/snapshot-writer.ts': 1,
  'log/cleaner/log-cleaner.ts': 3,
  'log/kept/entry-builder.ts': 3,
  'log/kept/kept-store.ts': 1,
  'log/log-store.ts': 4,
  'log/scrub/scrubber.ts': 1,
  'log/segment/segment-swap.ts': 1,
  'log/segment/segment.ts': 3,
  'log/segment/undated-segments.ts': 1,
  'log/producers/producer-expiry.ts': 3,

  // They only show a time or an age, or read one that a user has given.
  'features/backups/restore/point-choice.ts': 1,
  'features/bucket/bucket-check.ts': 2,
  'features/bucket/bucket-feature.ts': 1,
  'features/bucket/owner/ownership.ts': 1,
  'features/folds/gauges.ts': 1,
  'features/mirror/copy/mirrored-partition.ts': 1,
  'features/mirror/copy/record-intake.ts': 2,
  'features/protection/backlogs.ts': 1,
  'features/share-groups/group/backlogs.ts': 1,
  'features/share-groups/parts/leader-gauges.ts': 1,
  'features/telemetry/client-telemetry.ts': 2,
  'host/controller/cluster-balancer.ts': 1,
  'features/tiering/object-damages.ts': 1,
  'features/tiering/part.ts': 1,
  'features/tiering/tiered-storage.ts': 1,
  'features/validation/finding-list.ts': 1,
  'host/coordinator/rebalance-history.ts': 2,
  'host/raft/quorum-status.ts': 1,
  'host/replication/gaps/leader-gaps.ts': 1,
  'host/transactions/transaction-coordinator.ts': 1,
  'server/api/logs/list-offsets.ts': 1,
  'server/clients/client-page.ts': 1,
  'server/clients/page-reports.ts': 1,

  // They roll segments, or delay the removal of files that have left their log.
  'features/tiering/local-retention.ts': 2,
  'host/deleted-topic-purger.ts': 1,
  'log/housekeeping.ts': 2,
  'log/log-truncator.ts': 2,

  // They handle a wrong clock themselves.
  'host/deadline-clock.ts': 3,
  'host/replication/append/record-validator.ts': 2,
  'host/trusted-clock.ts': 4,
};

function readingsIn(files: readonly SourceFile[]): Record<string, number> {
  const found: Record<string, number> = {};
  for (const { path, text } of files) {
    if (!path.startsWith('broker/') || exempt.test(path)) continue;
    const count = text.split('.wall()').length - 1;
    if (count > 0) found[path.slice('broker/'.length)] = count;
  }
  return found;
}

test('the check finds a new reading, except in a file that removes nothing', () => {
  const files = ['broker/log/new.ts', 'broker/admin/new.ts'].map((path) => ({ path, text: 'clock.wall()' }));
  assert.deepEqual(readingsIn(files), { 'log/new.ts': 1 });
});

test('each reading of the wall clock in a broker is known to expire nothing', () => {
  assert.deepEqual(readingsIn(trackedFiles()), readings);
});
