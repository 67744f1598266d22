/** One reconciliation of a Mirror: its finalizer, its cluster, its deletion and its status. `steering.ts` changes the mirror itself. */
import { newStall, withGraceForMissing } from '../runtime/applied-together.ts';
import { availabilityOf, BrokerRefusal, BrokersUnavailableError } from '../runtime/brokers.ts';
import { clusterKeyOf, confirmedAvailability, missingWords } from '../runtime/cluster-lookup.ts';
import { conditionOf } from '../runtime/conditions.ts';
import {
  deletingMs,
  deletionDeadlineMsDefault,
  isProtected,
  protect,
  release,
} from '../runtime/finalizers.ts';
import { keyOf } from '../runtime/kubernetes.ts';
import { type BrokerCluster, brokerClusters, type MirrorResource, mirrors } from '../runtime/resources.ts';
import { rfc3339 } from '../runtime/rfc3339.ts';
import { writeStatus } from '../runtime/status-writing.ts';
import { stalled, type Summary, summaryConditions, working } from '../runtime/summary.ts';
import { withoutFinalPeriod } from '../runtime/words.ts';
import type { ObservedMirror } from './admin.ts';
import { promotionMarks } from './earlier-promotions.ts';
import { removeSourceFile } from './source-file.ts';
import { caughtUpCondition, mirrorFacts, mirrorSummary, promotedCondition } from './status.ts';
import { MirrorSteering, refusalSummary, type SteeringDependencies } from './steering.ts';
import { timedConditions } from '../runtime/waits/deadline.ts';

export interface MirrorControllerDependencies extends SteeringDependencies {
  /** Time that a deletion waits for brokers that do not respond. */
  readonly deletionDeadlineMs?: number;
}

async function orFailure<T>(work: Promise<T>): Promise<T | Summary> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof BrokerRefusal) return refusalSummary(error);
    if (!(error instanceof BrokersUnavailableError)) throw error;
    return working('ClusterNotReady', `The brokers do not answer: ${withoutFinalPeriod(error.message)}.`);
  }
}

export class MirrorReconciliation {
  readonly #deps: MirrorControllerDependencies;
  readonly #signal: AbortSignal;
  #resource: MirrorResource;
  /** The status has only what the brokers have said in this reconciliation. An old lag would look like a healthy standby. */
  #observed: ObservedMirror | undefined;

  constructor(deps: MirrorControllerDependencies, resource: MirrorResource, signal: AbortSignal) {
    this.#deps = deps;
    this.#resource = resource;
    this.#signal = signal;
  }

  /** Returns undefined if nothing is left to do for a deleted resource. Rejects with KubeError. */
  async run(): Promise<Summary | undefined> {
    const isDeleted = this.#resource.metadata.deletionTimestamp !== undefined;
    const found = await (isDeleted ? this.#delete() : orFailure(this.#reconcile()));
    const summary = found && withGraceForMissing(found, this.#resource, this.#deps.clock.wall());
    if (summary !== undefined) await this.#report(summary);
    return summary;
  }

  async #reconcile(): Promise<Summary> {
    const { kubernetes, stores } = this.#deps;
    const keepFinalizer = this.#resource.spec.deletionPolicy === 'Delete' ? protect : release;
    this.#resource = (await keepFinalizer(kubernetes, mirrors, this.#resource)) ?? this.#resource;
    const { spec } = this.#resource;
    const availability = availabilityOf(
      stores.of<BrokerCluster>(brokerClusters).get(clusterKeyOf(this.#resource)),
    );
    if (availability === 'missing')
      return stalled(
        'ClusterNotFound',
        `BrokerCluster ${spec.clusterRef.name} ${missingWords(this.#resource)}.`,
      );
    if (availability !== 'addressed')
      return working('ClusterNotReady', `The brokers of ${spec.clusterRef.name} do not serve.`);
    const { observed, obstacles } = await new MirrorSteering(this.#deps, this.#resource, this.#signal).run();
    this.#observed = observed;
    if (obstacles[0] !== undefined) return obstacles[0];
    return observed === undefined
      ? working('Creating', 'The brokers do not show the mirror yet.')
      : mirrorSummary(spec, observed);
  }

  /** A deletion never stops a mirror, because that would be a failover. So a refusal of the brokers has no deadline. */
  async #delete(): Promise<Summary | undefined> {
    const { kubernetes, clock, events, deletionDeadlineMs = deletionDeadlineMsDefault } = this.#deps;
    if (!isProtected(this.#resource)) return undefined;
    // The policy may have changed to Retain a moment ago, and the store may not show that yet.
    const current = await kubernetes.get<MirrorResource>(mirrors, keyOf(this.#resource));
    if (current === undefined || current.metadata.uid !== this.#resource.metadata.uid) return undefined;
    this.#resource = current;
    const obstacle =
      current.spec.deletionPolicy === 'Delete' ? await orFailure(this.#deleteMirror()) : undefined;
    if (obstacle !== undefined) {
      if (obstacle.kind === 'stalled' || deletingMs(current, clock.wall()) < deletionDeadlineMs) {
        const message = `The mirror is not deleted yet. ${obstacle.message} With deletionPolicy: Retain, the resource goes and the mirror stays.`;
        return { ...obstacle, reason: 'DeletionBlocked', message };
      }
      events.warning(current, 'NotDeleted', `The mirror stays. ${obstacle.message}`);
    }
    await release(kubernetes, mirrors, current);
    return undefined;
  }

  async #deleteMirror(): Promise<Summary | undefined> {
    const resource = this.#resource;
    const availability = await confirmedAvailability(this.#deps, resource);
    if (availability === 'missing' || availability === 'deleting') return undefined;
    if (availability !== 'addressed')
      return working('ClusterNotReady', `The brokers of ${resource.spec.clusterRef.name} do not serve.`);
    this.#signal.throwIfAborted();
    try {
      await this.#deps.admin.order(clusterKeyOf(resource), resource.metadata.name, { action: 'delete' });
      await removeSourceFile(this.#deps, resource);
      return undefined;
    } catch (error) {
      if (!(error instanceof BrokerRefusal)) throw error;
      return this.#followSpec(refusalSummary(error));
    }
  }

  /** The spec applies as long as the mirror exists. Its promotion is the way to end a blocked deletion. */
  async #followSpec(refusal: Summary): Promise<Summary> {
    const steered = await orFailure(new MirrorSteering(this.#deps, this.#resource, this.#signal).run());
    if ('reason' in steered) return refusal;
    this.#observed = steered.observed;
    const [obstacle] = steered.obstacles;
    if (obstacle !== undefined) return { ...refusal, message: `${refusal.message} ${obstacle.message}` };
    const advice = 'To promote all topics, set spec.promotion without its field topics.';
    return { ...refusal, message: `${refusal.message} ${advice}` };
  }

  async #report(summary: Summary): Promise<void> {
    const { kubernetes, clock, events } = this.#deps;
    const object = this.#resource;
    const observed = this.#observed;
    const { generation = 0 } = object.metadata;
    const before = object.status?.conditions;
    const caughtUp = caughtUpCondition(observed);
    const wanted = [
      ...summaryConditions(summary),
      caughtUp,
      promotedCondition(object.spec, observed, summary),
    ];
    const timed = timedConditions(object.status, wanted, { generation, now: rfc3339(clock.wall()) });
    const status = {
      observedGeneration: generation,
      ...(observed && mirrorFacts(observed)),
      ...promotionMarks(object, observed),
      ...timed,
    };
    this.#signal.throwIfAborted();
    await writeStatus(kubernetes, mirrors, { object, status, unchangedSince: true });
    const stall = newStall(timed.conditions, before);
    if (stall !== undefined) events.warning(object, stall.reason, stall.message);
    // Another reason of Ready must not hide the stranded records.
    const isNews =
      conditionOf(before, 'CaughtUp')?.reason !== caughtUp.reason && summary.reason !== caughtUp.reason;
    if (caughtUp.reason === 'StrandedRecords' && isNews)
      events.warning(object, caughtUp.reason, caughtUp.message);
  }
}
