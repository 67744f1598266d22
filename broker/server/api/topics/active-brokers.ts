// Holds Metadata requests while no broker of the cluster is active, as after a restart of all brokers. No immediate answer is
// safe: librdkafka forgets all addresses after an empty list of brokers, and franz-go fails its records if a new connection is closed.

import { monotonicAdd } from '../../../../common/base/brand.ts';
import type { MetadataView } from '../../../host/metadata/metadata-view.ts';
import type { RequestDeadlines } from '../../../host/replication/request-deadlines.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import type { RequestContext } from '../../request-context.ts';
import type { AnyRoute } from '../../route.ts';

export interface ActiveBrokerSources {
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly deadlines: RequestDeadlines;
  readonly clock: Clock;
}

const checkMs = 20;
/** Longer than the request timeout of franz-go, after which it tries again. */
const waitMsMax = 15_000;

export function whenBrokersAreActive(
  inner: AnyRoute,
  { metadata, deadlines, clock }: ActiveBrokerSources,
): AnyRoute {
  const isAnyActive = (): boolean =>
    metadata
      .image()
      .brokers.values()
      .some(({ fenced }) => !fenced);
  const pause = (): Promise<'over' | 'stopping'> =>
    new Promise((resolve) => {
      const waiter = { onDeadline: () => resolve('over'), onStop: () => resolve('stopping') };
      deadlines.add(waiter, monotonicAdd(clock.monotonic(), checkMs));
    });
  const later = async (request: object, context: RequestContext): Promise<object | undefined> => {
    while (
      !context.isClosed() &&
      clock.monotonic() - context.receivedAt < waitMsMax &&
      (await pause()) === 'over'
    )
      if (isAnyActive()) return inner.handle(request, context);
    context.closeConnection('no broker of the cluster is active');
    return undefined;
  };
  return {
    ...inner,
    handle: (request, context) => (isAnyActive() ? inner.handle(request, context) : later(request, context)),
  };
}
