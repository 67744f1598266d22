// Folds reduce the partitions of a topic while clients keep writing. Most of their code is loaded when a topic folds.
//
// See `docs/internals/folds.md#phases`.

import { Folds } from './folds.ts';
import { observeFolds } from './gauges.ts';
import { appendFoldedRoute } from './routes/append-folded.ts';
import { describeFoldsRoute } from './routes/describe-folds.ts';
import { fetchFoldedRoute } from './routes/fetch-folded.ts';
import { FoldGate } from './routes/fold-gate.ts';
import { returnProducersRoute } from './routes/return-producers.ts';
import { surveyFoldRoute } from './routes/survey-fold.ts';
import { compactionLimit } from './rules/compaction-limit.ts';
import type { ProduceHandler } from '../../server/api/produce/produce.ts';
import type { BrokerContext } from '../../parts/context.ts';
import type { Part } from '../../parts/part.ts';
import type { PartitionsPart } from '../../parts/partitions.ts';
import { foldPartitionsApi } from '../../../common/protocol/generated/fold-partitions.ts';
import { afterApproval } from './routes/fold-partitions.ts';
import type { GroupProtection } from '../protection/group-protection.ts';
import { InheritedProducers, withFoldRules } from './leader/partition-rules.ts';

export function foldsPart(
  context: BrokerContext,
  { replicas, backgroundReads, partitionVerifier }: PartitionsPart,
  produce: ProduceHandler,
  protection: GroupProtection,
): Part {
  const { ports, brokerId, metadata, controller, cluster, node } = context;
  const inheritedProducers = new InheritedProducers();
  replicas.extendRules((usual) => withFoldRules(usual, inheritedProducers));
  const folds = new Folds({
    ports,
    tasks: context.tasks.child('folds'),
    brokerId,
    metadata,
    controller,
    isActiveController: () => node?.quorum?.isHere ?? true,
    replicas,
    inheritedProducers,
    readPath: backgroundReads,
    peersFor: (purpose) => cluster.peers?.(purpose),
  });
  const gate = new FoldGate({
    produce,
    replicas,
    folds,
    inheritedProducers,
    crc32c: ports.crc32c,
    partitionVerifier,
  });
  return {
    gate,
    compactionLimit,
    beforeCommand: (command) =>
      command.api === foldPartitionsApi ? afterApproval(command, protection) : command,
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
