// Observes all traffic, for metrics: requests at the endpoint, records in the handlers, and groups in the coordinator.

import { type GroupObserver, noGroupObserver } from '../host/coordinator/group-observer.ts';
import type { FetchObserver } from './api/fetch/fetch-response.ts';
import type { ProduceObserver } from './api/produce/delayed-produce.ts';
import { noObserver, type RequestObserver } from './request-observer.ts';

export interface TrafficObserver extends RequestObserver, ProduceObserver, FetchObserver {
  readonly groups: GroupObserver;
}

export const noTraffic: TrafficObserver = {
  ...noObserver,
  groups: noGroupObserver,
  onAppended() {},
  onRefused() {},
  onLost() {},
  onFetched() {},
  onFetchFailed() {},
};
