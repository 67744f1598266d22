// Tells which node is the active controller, and how to reach it. It runs on the leader of the metadata quorum.

import type { Endpoint } from '../../../common/port/network.ts';

export interface ActiveController {
  /** True while this node is the active controller. */
  readonly isHere: boolean;
  /** The last time at which a majority of the voters followed this node; undefined unless `isHere`. */
  readonly confirmedAt: number | undefined;
  /** Id of the node; undefined during an election. */
  readonly leaderId: number | undefined;
  /** Controller endpoint of the leader; undefined during an election. */
  endpoint(): Endpoint | undefined;
  /** A connection to this endpoint was refused or closed: the next call of `endpoint` may return another one. */
  reportFailure(endpoint: Endpoint): void;
}
