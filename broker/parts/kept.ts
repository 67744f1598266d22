// Lets people list, read and destroy kept records, and reports their metrics. The logs and the bucket keep them without this part.

import type { MetricDefinition, MetricRegistry } from '../../common/base/metrics.ts';
import { onDemand } from '../host/on-demand.ts';
import type { KeptEntry } from '../log/kept/kept-records.ts';
import { keptMetrics as metrics } from '../observe/tables/kept-metrics.ts';
import { describeKeptRecordsRoute } from '../server/api/kept/describe-kept-records.ts';
import { destroyKeptRecordsRoute } from '../server/api/kept/destroy-kept-records.ts';
import { readKeptRecordsRoute } from '../server/api/kept/read-kept-records.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { SharedKeptPlace } from '../host/kept/kept-place.ts';

type Measured = Pick<KeptEntry, 'reason' | 'deservesAlert' | 'bytes' | 'untilMs'>;

/** The kept records that are on no disk. */
export interface SharedKeptRecords {
  /** The entries that this broker reports in its metrics. */
  readonly entries: () => readonly Measured[];
  /** Loads the code at the first request. The result creates the place. */
  readonly importPlace: () => Promise<() => SharedKeptPlace>;
}

function observeEntries(
  registry: MetricRegistry,
  byPlace: () => Readonly<Record<string, readonly Measured[]>>,
): void {
  const observe = (definition: MetricDefinition, valueOf: (entries: Measured[]) => number): unknown =>
    registry.observe(definition, () =>
      Object.entries(byPlace()).flatMap(([place, entries]) =>
        Array.from(
          Map.groupBy(entries, ({ reason, deservesAlert }) => `${place} ${reason} ${!deservesAlert}`),
          ([labels, own]) => [labels.split(' '), valueOf(own)] as const,
        ),
      ),
    );
  observe(metrics.entries, (own) => own.length);
  observe(metrics.bytes, (own) => own.reduce((sum, { bytes }) => sum + bytes, 0));
  observe(
    metrics.deadline,
    (own) => own.reduce((next, { untilMs }) => Math.min(next, untilMs), Infinity) / 1_000,
  );
}

export function keptPart(context: BrokerContext, shared: SharedKeptRecords | undefined): Part {
  const { store } = context.storage;
  const shelf = onDemand({
    importCode: () => Promise.all([import('../host/kept/kept-shelf.ts'), shared?.importPlace()]),
    create: ([{ KeptShelf }, createPlace]) =>
      new KeptShelf({ ...context, disk: store.kept, bucket: createPlace?.() }),
    stop: (loaded) => loaded.close(),
  });
  return {
    routes: [describeKeptRecordsRoute(shelf), readKeptRecordsRoute(shelf), destroyKeptRecordsRoute(shelf)],
    observe(registry) {
      observeEntries(registry, () => ({ disk: store.kept.list(), bucket: shared?.entries() ?? [] }));
      registry.observe(metrics.givenUpEntries, () => [[[], store.kept.givenUp.entries]]);
      registry.observe(metrics.givenUpBytes, () => [[[], store.kept.givenUp.bytes]]);
    },
    stop: () => shelf.stop(),
  };
}
