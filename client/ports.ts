/** The ports that a client needs: `systemClientPorts` of common/os on Node, or simulated ones. */
import type { PeerPorts } from '../common/peer/peer-connection.ts';
import type { Clock } from '../common/port/clock.ts';

export interface ClientPorts extends PeerPorts {
  readonly clock: Clock;
}
