// The ports that a client of Kafka needs, on Node.

import type { Clock } from '../port/clock.ts';
import type { Cryptography } from '../port/cryptography.ts';
import type { Network } from '../port/network.ts';
import type { Timers } from '../port/timers.ts';
import { systemClock } from './clock.ts';
import { nodeCryptography } from './cryptography.ts';
import { TcpNetwork } from './tcp.ts';
import { systemTimers } from './timers.ts';

export const systemClientPorts = (): {
  readonly network: Network;
  readonly timers: Timers;
  readonly clock: Clock;
  readonly cryptography: Cryptography;
} => ({
  network: new TcpNetwork(),
  timers: systemTimers,
  clock: systemClock,
  cryptography: nodeCryptography,
});
