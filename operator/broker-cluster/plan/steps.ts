/** The steps that a plan consists of. The reconciler executes them in order. */
import type { KubeObject, ResourceType } from '../../runtime/kubernetes.ts';
import type { Summary } from '../../runtime/summary.ts';
import type { SettingsChange } from '../broker-admin.ts';
import type { BrokerFacts } from '../facts.ts';
import type { StatefulSet } from '../objects/objects.ts';
import type { RestartWish } from './restart-plan.ts';
import type { VolumeChange } from './storage-plan.ts';

export type Step =
  | {
      readonly do: 'apply';
      readonly type: ResourceType;
      readonly object: KubeObject;
      /** Takes the place of an object that a LimitRange rejects (pod-admission.ts). */
      readonly otherwise?: KubeObject;
    }
  | { readonly do: 'change-volume'; readonly change: VolumeChange }
  /** Deletes a StatefulSet without its pods. */
  | { readonly do: 'release'; readonly statefulSet: StatefulSet }
  /** Stops or starts a broker, and leaves its template as it is. */
  | { readonly do: 'scale'; readonly statefulSet: StatefulSet; readonly replicas: 0 | 1 }
  | { readonly do: 'alter'; readonly broker: BrokerFacts; readonly change: SettingsChange }
  /** Sets labels and annotations. Null deletes an annotation. */
  | {
      readonly do: 'mark';
      readonly type: ResourceType;
      readonly object: KubeObject;
      readonly labels?: Readonly<Record<string, string>>;
      readonly annotations: Readonly<Record<string, string | null>>;
    }
  /** Replaces the pod of a broker, and of those that may restart with it if nothing becomes unavailable. */
  | ({ readonly do: 'restart'; readonly together: readonly RestartWish[] } & RestartWish)
  /** Moves the replicas and the vote of a broker to the others, or ends this. */
  | { readonly do: 'drain'; readonly id: number; readonly isDraining: boolean }
  /** Tells that a broker gets an empty volume. */
  | { readonly do: 'tell-empty-volume'; readonly id: number; readonly why: string }
  /** Tells the cluster why a broker is away. */
  | { readonly do: 'report-absence'; readonly id: number; readonly reason: string }
  /** Sets the level of a feature, unless the cluster has it. */
  | { readonly do: 'set-feature'; readonly name: string; readonly level: number }
  /** Removes a broker from the cluster that no longer exists. */
  | { readonly do: 'unregister'; readonly id: number }
  | { readonly do: 'delete'; readonly type: ResourceType; readonly object: KubeObject };

/** Work that must end before any broker starts. It takes the place of all other steps. */
export interface Prerequisite {
  readonly steps: readonly Step[];
  readonly summary: Summary;
}
