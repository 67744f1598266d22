/** The state of a resource as one kind, reason and message, and the conditions that follow from it. */
import type { NewCondition } from '../api/v1alpha1/conditions.ts';

export interface Summary {
  /** `ready`: the resource matches its spec. `working`: the operator or Kubernetes is working on it. `stalled`: the user must act. */
  readonly kind: 'ready' | 'working' | 'stalled';
  readonly reason: string;
  readonly message: string;
}

export const ready = (reason: string, message: string): Summary => ({ kind: 'ready', reason, message });
export const working = (reason: string, message: string): Summary => ({ kind: 'working', reason, message });
export const stalled = (reason: string, message: string): Summary => ({ kind: 'stalled', reason, message });

export const summaryConditions = ({ kind, ...cause }: Summary): NewCondition[] => [
  { type: 'Ready', status: kind === 'ready' ? 'True' : 'False', ...cause },
  { type: 'Reconciling', status: kind === 'working' ? 'True' : 'False', ...cause },
  { type: 'Stalled', status: kind === 'stalled' ? 'True' : 'False', ...cause },
];
