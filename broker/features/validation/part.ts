// Validates produced records against the schema registry, for the topics that ask for it. Its work is loaded with the first such batch.

import type { ValidationFinding } from '../../../common/admin-api/validation-report.ts';
import { onDemand } from '../../host/on-demand.ts';
import type { SchemaDirectory } from '../registry/rules/schema-directory.ts';
import type { SchemaUseCode } from '../registry/part.ts';
import { validationMetrics } from './metrics.ts';
import { ValidationGate } from './routes/validation-gate.ts';
import type { BrokerContext } from '../../parts/context.ts';
import type { Part } from '../../parts/part.ts';
import type { PartitionsPart } from '../../parts/partitions.ts';
import type { ProducePath } from '../../parts/produce.ts';

export interface ValidationPart extends Part {
  readonly validationFindings: () => readonly ValidationFinding[];
}

/** Only a broker with a registry needs this code. */
export async function loadSchemaUse(): Promise<SchemaUseCode> {
  const { protectingTopic } = await import('./schema-use.ts');
  return ({ image, configs }, { replicas, leaderOffsets }) => ({
    protectingTopic: (subject) => protectingTopic({ image, configs, replicas, leaderOffsets }, subject),
  });
}

/** `directory` is undefined if this broker has no registry. */
export function validationPart(
  { brokerId, ports, tasks }: BrokerContext,
  { replicas }: PartitionsPart,
  { appendPath }: ProducePath,
  directory: SchemaDirectory | undefined,
): ValidationPart {
  const validation = onDemand({
    importCode: () => import('./routes/produce-validation.ts'),
    create: ({ ProduceValidation }) =>
      new ProduceValidation({ brokerId, ports, tasks: tasks.child('validation'), appendPath, directory }),
    stop: () => undefined,
  });
  const validationFindings = (): readonly ValidationFinding[] => validation.loaded?.findings.findings() ?? [];
  return {
    gate: new ValidationGate(replicas, validation),
    validationFindings,
    observe: (metrics) =>
      metrics.observe(validationMetrics.failedBatches, () =>
        validationFindings().map(({ topic, clientId, action, reason, batches }) => [
          [topic, clientId, action, reason],
          batches,
        ]),
      ),
  };
}
