/** Our own client for a broker that is killed and restarted: short timeouts, and no retries by default. */
import type { Cluster } from '../../../client/cluster.ts';
import { ownClient } from '../own-client.ts';

export const clusterAt = (bootstrap: string, retryTimeoutMs = 0): Cluster =>
  ownClient(bootstrap, { clientId: 'chaos', connectTimeoutMs: 1_000, retryTimeoutMs });
