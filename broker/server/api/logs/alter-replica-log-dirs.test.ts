// The answers of AlterReplicaLogDirs that need another broker or a failed disk. The others are in test/process/traps/administration.test.ts.

import assert from 'node:assert/strict';
import test from 'node:test';
import { adminFixture, ask, createTopics } from '../../../../test/sim/metadata/admin-fixture.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import { alterReplicaLogDirsApi } from '../../../../common/protocol/generated/alter-replica-log-dirs.ts';
import { alterReplicaLogDirsRoute } from './alter-replica-log-dirs.ts';

for (const [what, state, code] of [
  ['a partition that has no replica on this broker', 'online', 'REPLICA_NOT_AVAILABLE'],
  ['a disk that has failed', 'offline', 'KAFKA_STORAGE_ERROR'],
] as const)
  test(`AlterReplicaLogDirs returns ${code} for ${what}`, async () => {
    const fixture = await adminFixture();
    await createTopics(fixture, { t: 1 });
    const replicas = { store: { state }, visibleTopicByName: () => undefined } as unknown as ReplicaManager;
    const route = alterReplicaLogDirsRoute({ replicas, metadata: fixture.metadata, logDir: '/data' });
    const dirs = [{ path: '/data', topics: [{ name: 't', partitions: [0] }] }];
    const { results } = await ask(route, alterReplicaLogDirsApi, { dirs });
    assert.equal(errorName(results[0]!.partitions[0]!.errorCode), code);
  });
