/** Says in the plans of other commands that the records which they remove are kept, and how to get them. */
import type { Cluster } from '../../client/cluster.ts';
import { keptMs } from '../../client/kept/kept-list.ts';
import { durationText } from '../cluster/status-text.ts';
import { counted } from '../mirror/words.ts';

const dayMs = 86_400_000;

/** Returns a text such as `7 days`. Undefined if the cluster keeps nothing, or has a broker of an older release. */
export async function keptPeriod(cluster: Cluster): Promise<string | undefined> {
  const ms = await keptMs(cluster);
  if (ms <= 0) return undefined;
  return ms % dayMs === 0 ? counted(ms / dayMs, 'day') : durationText(ms);
}

export const keptAdvice = 'See `caudal kept list` and `caudal kept export TOPIC`.';
