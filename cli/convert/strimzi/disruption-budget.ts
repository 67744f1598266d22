/** Strimzi turns its disruption budgets off in the Deployment of its operator, and not in a Kafka. */
import { isObject } from '../../../common/base/text/parsed-json.ts';
import type { SourceResource } from '../manifests.ts';
import { peek } from './metadata.ts';

const objectsIn = (list: unknown): readonly Record<string, unknown>[] =>
  Array.isArray(list) ? list.filter(isObject) : [];

/** Returns true if the input has operators of Strimzi, and none of them creates budgets. */
export function turnsBudgetsOff(sources: readonly SourceResource[]): boolean {
  const operators = sources
    .filter(({ kind }) => kind === 'Deployment')
    .flatMap((source) => objectsIn(peek(source, 'spec', 'template', 'spec', 'containers')))
    .filter(({ name }) => name === 'strimzi-cluster-operator');
  return (
    operators.length > 0 &&
    operators.every(({ env }) =>
      objectsIn(env).some(
        ({ name, value }) => name === 'STRIMZI_POD_DISRUPTION_BUDGET_GENERATION' && value === 'false',
      ),
    )
  );
}
