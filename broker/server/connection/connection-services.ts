// The dependencies that all connections of an endpoint share.

import type { ChunkPool } from '../../../common/base/chunk.ts';
import type { ConnectionLimits } from '../../../common/peer/limits.ts';
import type { Clock } from '../../../common/port/clock.ts';
import type { Tracer } from '../../../common/port/tracer.ts';
import type { AdmissionQueue } from './admission-queue.ts';
import type { Dispatcher } from '../dispatch.ts';
import type { Entrance } from '../entry/entrance.ts';
import type { HeldRefusals } from '../held-refusals.ts';
import type { LogLimiter } from '../log-limiter.ts';
import type { ReceiveBudget } from '../../../common/peer/receive-budget.ts';
import type { RequestMemory } from './request-memory.ts';
import type { ResponseMemory } from './response-memory.ts';
import type { ResponseFlusher } from './response-flusher.ts';
import type { WriterPool } from './writer-pool.ts';
import type { ClientTracking } from '../clients/client-tracker.ts';
import type { Throttling } from '../quota/connection-throttle.ts';
import type { RequestObserver } from '../request-observer.ts';

export interface ConnectionServices {
  readonly dispatcher: Dispatcher;
  readonly observer: RequestObserver;
  readonly clock: Clock;
  readonly log: LogLimiter;
  readonly pool: ChunkPool;
  readonly budget: ReceiveBudget;
  /** These three are undefined on the listener of a controller, so the quorum never waits for clients. */
  readonly admission?: AdmissionQueue | undefined;
  readonly requests?: RequestMemory | undefined;
  readonly responses?: ResponseMemory | undefined;
  readonly writers: WriterPool;
  readonly flusher: ResponseFlusher;
  readonly limits: ConnectionLimits;
  /** `socket.request.max.bytes`. */
  readonly requestBytesMax: number;
  /** `connections.max.idle.ms`; a negative value disables the timeout. */
  readonly idleMs: number;
  /** Undefined on the listener of a controller, where no quotas apply. */
  readonly throttling?: Throttling | undefined;
  /** Undefined on the listener of a controller, which keeps no table of clients. */
  readonly clients?: ClientTracking | undefined;
  /** Without it, connections have no budget, and logins no queue. */
  readonly entrance?: Entrance;
  /** Without it, the refusals of budgets leave at once. */
  readonly refusals?: HeldRefusals;
  /** `ssl.client.certificate.ids`. */
  readonly certificateIds?: () => readonly string[];
  /** Creates spans for sampled requests. Undefined while tracing is disabled. */
  tracer?: Tracer;
}
