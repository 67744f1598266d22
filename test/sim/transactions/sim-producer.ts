/** A transactional producer in a simulation. Its requests find their broker, and are repeated after a retriable error. */
// A simulation does not wait for files, so this module must be loaded before the first transaction.
import '../../../broker/host/transactions/transaction-coordinator.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { RawProducer } from '../../support/wire/raw-producer.ts';
import { simEpochMs } from '../world/sim-clock.ts';

export const simProducer = (cluster: Cluster, transactionalId: string): RawProducer =>
  new RawProducer(new ClusterClient(cluster), transactionalId, { timeoutMs: 10_000, timestamp: simEpochMs });
