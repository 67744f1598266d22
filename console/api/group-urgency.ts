/** The order of groups in the lists of the API and of the pages. */
import type { GroupSummary } from './groups.ts';

/** An earlier expiry gets a warning. */
export const dangerMs = 86_400_000;

type Ranked = Pick<GroupSummary, 'lagMs' | 'expiresInMs'>;

const warnedInMs = ({ expiresInMs = dangerMs }: Ranked): number => Math.min(expiresInMs, dangerMs);

/** Groups with a warning come first, by their expiry. The others follow by their lag in time. */
export const byUrgency = (left: Ranked, right: Ranked): number =>
  warnedInMs(left) - warnedInMs(right) || (right.lagMs ?? -1) - (left.lagMs ?? -1);
