// Decides what the faults of a batch mean for it. A wrong record counts before a check that has failed, because a retry cannot repair it.

import type { ValidationAction } from '../../../../common/admin-api/validation-report.ts';
import { assert } from '../../../../common/base/assert.ts';
import { faultsMax, type SchemaFault } from './batch-scan.ts';
import type { FieldRules } from './field-rules.ts';

/** The faults of a batch, by the index of their record. Empty for a good batch. */
export type BatchVerdict = readonly SchemaFault[];

/** `fault` is the one that the list of findings shows. */
type VerdictOutcome =
  /** The topic only reports these faults, so the batch passes. */
  | { readonly kind: 'reported'; readonly fault: SchemaFault }
  /** The batch is refused, because a check that the topic enforces has no result. */
  | { readonly kind: 'unchecked'; readonly fault: SchemaFault }
  /** The batch is refused because of `records`. */
  | {
      readonly kind: 'wrong';
      readonly fault: SchemaFault;
      readonly records: readonly SchemaFault[];
      readonly message: string;
    };

const isRefused = ({ action }: SchemaFault): boolean => action === 'refused';
const isUnchecked = ({ cause }: SchemaFault): boolean => cause === 'unchecked';

export const uncheckedFault = (action: ValidationAction, reason: string): SchemaFault => ({
  index: 0,
  action,
  cause: 'unchecked',
  message: `the schemas of the batch cannot be checked: ${reason}`,
});

/** The verdict on a batch that nobody has scanned. */
export function uncheckedVerdict(fields: readonly FieldRules[], reason: string): BatchVerdict {
  assert(fields.length > 0, 'an unchecked batch never gets the verdict of a good one');
  return fields.map(({ onWrongId }) => uncheckedFault(onWrongId, reason));
}

/** True if the check of the ids has decided, so that the contents are not decoded. */
export const isFinal = (idFaults: BatchVerdict): boolean =>
  idFaults.some(isUnchecked) || idFaults.some(isRefused);

export function outcomeOf(topic: string, faults: BatchVerdict): VerdictOutcome {
  assert(faults.length > 0, 'only a batch with a fault is reported or refused');
  const refused = faults.filter(isRefused);
  if (refused.length === 0) return { kind: 'reported', fault: faults[0]! };
  const wrong = refused.filter((one) => !isUnchecked(one));
  const [fault] = wrong;
  if (fault === undefined) return { kind: 'unchecked', fault: refused[0]! };
  // Clients expect one error for a record. The key and the value may each have a fault.
  const records = wrong.filter(({ index }, at) => index !== wrong[at - 1]?.index).slice(0, faultsMax);
  const more = records.length > 1 ? `, and ${records.length - 1} more records are wrong` : '';
  return {
    kind: 'wrong',
    fault,
    records,
    message: `topic ${topic} validates schemas: ${fault.message}${more}`,
  };
}
