// The rebalance timeout of a JoinGroup request. Version 0 does not have the field, and uses its session timeout for both.

import type { JoinGroupRequest } from './generated/join-group.ts';

export const rebalanceTimeoutOf = ({ rebalanceTimeoutMs, sessionTimeoutMs }: JoinGroupRequest): number =>
  rebalanceTimeoutMs < 0 ? sessionTimeoutMs : rebalanceTimeoutMs;
