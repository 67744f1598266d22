// Folds reduce the partitions of a topic while clients keep writing. Most of their code is loaded when a topic folds.

import { Folds } from '../host/fold/folds.ts';
import { observeFolds } from '../observe/fold-gauges.ts';
import { appendFoldedRoute } from '../server/api/folds/append-folded.ts';
import { describeFoldsRoute } from '../server/api/folds/describe-folds.ts';
import { fetchFoldedRoute } from '../server/api/folds/fetch-folded.ts';
import { FoldGate } from '../server/api/folds/fold-gate.ts';
import { returnProducersRoute } from '../server/api/folds/return-producers.ts';
import { surveyFoldRoute } from '../server/api/folds/survey-fold.ts';
import type { ProduceHandler } from '../server/api/produce/produce.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';

export function foldsPart(
  context: BrokerContext,
  { replicas, backgroundReads, partitionVerifier }: PartitionsPart,
  produce: ProduceHandler,
): Part {
  const { ports, brokerId, metadata, controller, cluster, node } = context;
  const folds = new Folds({
    ports,
    brokerId,
    metadata,
    controller,
    isActiveController: () => node?.quorum?.isHere ?? true,
    replicas,
    readPath: backgroundReads,
    peersFor: (purpose) => cluster.peers?.(purpose),
  });
  const gate = new FoldGate({ produce, replicas, folds, crc32c: ports.crc32c, partitionVerifier });
  return {
    gate,
    routes: [
      appendFoldedRoute(gate.appendToTarget),
      describeFoldsRoute(context),
      fetchFoldedRoute(folds),
      returnProducersRoute(folds),
      surveyFoldRoute(folds),
    ],
    start: () => folds.start(),
    observe: (registry) => observeFolds({ metadata, folds }, registry, ports.clock),
    onMetadata: (delta) => folds.onMetadata(delta),
    stop: () => folds.close(),
  };
}
