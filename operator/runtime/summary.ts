/** The state of a resource as one kind, reason and message, and the conditions that follow from it. */
import type { NewCondition, Wait } from '../api/v1alpha1/conditions.ts';
import { type WaitDetails, waitFor, type WaitReason } from './waits/limits.ts';

type ConditionWords = Pick<NewCondition, 'reason' | 'message'>;

/** `ready`: the resource matches its spec. `working`: the operator or Kubernetes is working on it. `stalled`: the user must act. */
export type Summary = ConditionWords &
  ({ readonly kind: 'ready' | 'stalled' } | { readonly kind: 'working'; readonly wait: Wait });

export const ready = (reason: string, message: string): Summary => ({ kind: 'ready', reason, message });
export const stalled = (reason: string, message: string): Summary => ({ kind: 'stalled', reason, message });
export const working = (reason: WaitReason, message: string, details?: WaitDetails): Summary => ({
  kind: 'working',
  reason,
  message,
  wait: waitFor(reason, details),
});

export const reconcilingCondition = (wait: Wait | false, words: ConditionWords): NewCondition =>
  wait === false
    ? { type: 'Reconciling', status: 'False', ...words }
    : { type: 'Reconciling', status: 'True', ...words, wait };

export function summaryConditions(summary: Summary): NewCondition[] {
  const { kind, reason, message } = summary;
  return [
    { type: 'Ready', status: kind === 'ready' ? 'True' : 'False', reason, message },
    reconcilingCondition(summary.kind === 'working' && summary.wait, { reason, message }),
    { type: 'Stalled', status: kind === 'stalled' ? 'True' : 'False', reason, message },
  ];
}
