/**
 * Makes one mirror in the brokers match its resource. Each step can be repeated, and a step that fails does not keep the others from
 * running. A failover comes first, because it must need nothing else. A planned promotion comes last, so that it has the new settings.
 */
import {
  isSourceSecuritySetting,
  sourceFileSetting,
} from '../../common/protocol/mirror/source-connection.ts';
import { mirrorMemoryConfig } from '../../common/protocol/operator-memory.ts';
import type { MirrorPromotion } from '../api/v1alpha1/mirror.ts';
import { BrokerRefusal } from '../runtime/brokers.ts';
import { clusterKeyOf, showsRestore } from '../runtime/cluster-lookup.ts';
import type { ControllerDeps } from '../runtime/controller.ts';
import { sameJson } from '../runtime/equality.ts';
import { type BrokerCluster, brokerClusters, type MirrorResource } from '../runtime/resources.ts';
import { stalled, type Summary, working } from '../runtime/summary.ts';
import { withoutFinalPeriod } from '../runtime/words.ts';
import {
  type MirrorAdmin,
  type MirrorOrder,
  type MirrorOrderResult,
  type ObservedMirror,
  takesWrites,
} from './admin.ts';
import {
  hasFailedBack,
  lastFailbackAtMs,
  outdatedSummary,
  promotionMarks,
  unconfirmedSummary,
} from './earlier-promotions.ts';
import { hasMemory, memoryIn, type MirrorMemory, promotionKey } from './memory.ts';
import { type PlacedSettings, removeSourceFile, withLoginInFile } from './source-file.ts';
import { remarksText } from './status.ts';
import { SecretMissingError, type WantedSettings, wantedSettings } from './wanted-settings.ts';

export interface SteeringDependencies
  extends Pick<ControllerDeps, 'kubernetes' | 'stores' | 'events' | 'clock'> {
  readonly admin: MirrorAdmin;
}

export interface SteeredMirror {
  /** Undefined if the brokers have no such mirror. `obstacles` then says why. */
  readonly observed: ObservedMirror | undefined;
  /** The reasons why steps are not done, in the order of the steps. */
  readonly obstacles: readonly Summary[];
}

const attemptPauseMs = 60_000;
/** The memory has at most 16 kB, and a name has up to 249 characters. */
const matchedTopicsMax = 40;

/** The mirror of a finished move may be deleted, and a person may create a new one with its name, for example for a failback. */
const otherMirrorSummary = stalled(
  'OtherMirror',
  'This resource has never managed the mirror with its name, so it does not promote it. To take the mirror over, remove spec.promotion. You can set it again afterwards.',
);

const memoryOf = ({ values, credentialsVersion }: WantedSettings): MirrorMemory => ({
  settingNames: Object.keys(values).sort(),
  credentialsVersion,
});

export class MirrorSteering {
  readonly #deps: SteeringDependencies;
  readonly #resource: MirrorResource;
  readonly #signal: AbortSignal;
  readonly #obstacles: Summary[] = [];
  #observed: ObservedMirror | undefined;

  constructor(deps: SteeringDependencies, resource: MirrorResource, signal: AbortSignal) {
    this.#deps = deps;
    this.#resource = resource;
    this.#signal = signal;
  }

  /** Rejects with BrokersUnavailableError, BrokerRefusal or KubeError. */
  async run(): Promise<SteeredMirror> {
    const { promotion } = this.#resource.spec;
    await this.#describe();
    if (this.#observed === undefined) await this.#step(() => this.#create());
    else if (promotion !== undefined && !hasMemory(this.#observed))
      return { observed: this.#observed, obstacles: [otherMirrorSummary] };
    if (promotion?.type === 'Failover') await this.#stepOn((mirror) => this.#promote(mirror, promotion));
    await this.#stepOn((mirror) => this.#keepSettings(mirror));
    await this.#stepOn((mirror) => this.#keepSuspension(mirror));
    if (promotion?.type === 'Planned') await this.#stepOn((mirror) => this.#promote(mirror, promotion));
    if (promotion === undefined) await this.#stepOn((mirror) => this.#forgetPromotion(mirror));
    return { observed: this.#observed, obstacles: this.#obstacles };
  }

  async #step(work: () => Promise<Summary | undefined>): Promise<void> {
    try {
      const obstacle = await work();
      if (obstacle !== undefined) this.#obstacles.push(obstacle);
    } catch (error) {
      if (error instanceof SecretMissingError) this.#obstacles.push(stalled('SecretMissing', error.message));
      else if (error instanceof BrokerRefusal) this.#obstacles.push(refusalSummary(error));
      else throw error;
    }
  }

  async #stepOn(work: (mirror: ObservedMirror) => Promise<Summary | undefined>): Promise<void> {
    const mirror = this.#observed;
    if (mirror !== undefined) await this.#step(() => work(mirror));
  }

  async #describe(): Promise<void> {
    this.#observed = await this.#deps.admin.describe(
      clusterKeyOf(this.#resource),
      this.#resource.metadata.name,
    );
  }

  async #order(order: MirrorOrder): Promise<MirrorOrderResult> {
    this.#signal.throwIfAborted();
    const result = await this.#deps.admin.order(
      clusterKeyOf(this.#resource),
      this.#resource.metadata.name,
      order,
    );
    await this.#describe();
    return result;
  }

  async #remember(memory: MirrorMemory, configs: MirrorOrder['configs'] = {}): Promise<void> {
    await this.#order({
      action: 'alter',
      configs: { ...configs, [mirrorMemoryConfig]: JSON.stringify(memory) },
    });
  }

  async #wanted(mirror: ObservedMirror | undefined): Promise<PlacedSettings> {
    const wanted = await wantedSettings(this.#deps.kubernetes, this.#resource);
    this.#signal.throwIfAborted();
    return withLoginInFile(this.#deps, this.#resource, mirror, wanted);
  }

  async #create(): Promise<Summary | undefined> {
    if (this.#resource.metadata.deletionTimestamp !== undefined) return undefined;
    // The resource of a finished move may be applied to a new cluster. It would promote topics that have hardly any records.
    if (this.#resource.spec.promotion !== undefined) {
      const message =
        'The cluster has no such mirror, so there is nothing to promote. To begin a new copy, remove spec.promotion. If the move is over, delete this resource.';
      return stalled('NoMirror', message);
    }
    const wanted = await this.#wanted(undefined);
    if (wanted.missingFile !== undefined)
      return working('Creating', `The brokers wait for the file with the login. ${wanted.missingFile}`);
    const configs = { ...wanted.values, [mirrorMemoryConfig]: JSON.stringify(memoryOf(wanted)) };
    await this.#order({ action: 'create', configs });
    this.#deps.events.normal(this.#resource, 'Created', `Created the mirror${wanted.remark}`);
    return undefined;
  }

  async #keepSettings(mirror: ObservedMirror): Promise<undefined> {
    const wanted = await this.#wanted(mirror);
    const before = memoryIn(mirror);
    const memory = { ...before, ...memoryOf(wanted) };
    const isStored = ([name, value]: readonly [string, string]): boolean =>
      mirror.configs[name] === value || mirror.configs[name] === null;
    if (sameJson(memory, before) && Object.entries(wanted.values).every(isStored)) return;
    const inFile =
      sourceFileSetting in wanted.values ? Object.keys(mirror.configs).filter(isSourceSecuritySetting) : [];
    const removed = [...(before.settingNames ?? []), ...inFile].map((name) => [name, null] as const);
    // All settings are sent, because the brokers take another address only together with the secrets.
    await this.#remember(memory, { ...Object.fromEntries(removed), ...wanted.values });
    this.#deps.events.normal(
      this.#resource,
      'Configured',
      `Changed the settings of the mirror${wanted.remark}`,
    );
    if (sourceFileSetting in mirror.configs && !(sourceFileSetting in wanted.values))
      await removeSourceFile(this.#deps, this.#resource);
  }

  /** The memory says `hasSuspended` for as long as the pause may exist. */
  async #keepSuspension(mirror: ObservedMirror): Promise<undefined> {
    const { hasSuspended = false, ...others } = memoryIn(mirror);
    const hasEnded = mirror.state === 'promoted' || mirror.state === 'stopped';
    if (this.#resource.spec.suspend) {
      const isPaused = mirror.state === 'paused' || mirror.topics.some(({ phase }) => phase === 'paused');
      const isCopying = mirror.topics.some(({ phase }) => phase === 'copying');
      if (!hasSuspended) await this.#remember({ ...others, hasSuspended: true });
      if (!hasEnded && (isCopying || !isPaused)) await this.#order({ action: 'pause' });
    } else if (hasSuspended) {
      if (!hasEnded) await this.#order({ action: 'resume' });
      await this.#remember(others);
    }
  }

  async #promote(mirror: ObservedMirror, promotion: MirrorPromotion): Promise<Summary | undefined> {
    const key = promotionKey(promotion);
    if (memoryIn(mirror).promotion === key) return undefined;
    if (hasFailedBack(mirror, promotion)) return outdatedSummary;
    if (await this.#mayBeForgotten(mirror)) return unconfirmedSummary;
    const givenUp = promotion.type === 'Planned' ? this.#latelyGivenUp(mirror) : undefined;
    if (givenUp !== undefined) return givenUp;
    await this.#noteBeginning(mirror, key);
    const action = promotion.type === 'Planned' ? 'promote' : 'stop';
    const { topics, blockers, warnings } = await this.#order({ action, topics: promotion.topics });
    if (blockers.length > 0)
      return working('PromotionBlocked', `The promotion waits. ${remarksText(blockers)}`);
    if (warnings.length > 0)
      this.#deps.events.warning(this.#resource, 'PromotionWarning', remarksText(warnings));
    const after = this.#observed;
    if (after === undefined) return undefined;
    const selected = new Set(topics);
    const left = after.topics.filter((topic) => selected.has(topic.name) && !takesWrites(topic));
    if (left.length > 0)
      return working('Promoting', `${left.length} of ${selected.size} topics take no writes yet.`, {
        progress: String(left.length),
      });
    const matched = topics.filter((name) => promotion.topics?.includes(name) === false);
    const matchedTopics = matched.slice(0, matchedTopicsMax);
    const { begun: _begun, ...others } = memoryIn(after);
    await this.#remember({ ...others, promotion: key, matchedTopics });
    const what = promotion.type === 'Planned' ? 'promotion' : 'failover';
    this.#deps.events.normal(this.#resource, 'Promoted', `The ${what} is done: its topics take writes`);
    return undefined;
  }

  /** A restore takes the memory back to its point, so the promotion may have run after that point. */
  async #mayBeForgotten(mirror: ObservedMirror): Promise<boolean> {
    if (mirror.topics.length > 0 && mirror.topics.every(takesWrites)) return false;
    const { inheritedPromotion, donePromotion } = promotionMarks(this.#resource);
    if (donePromotion !== undefined) return true;
    if (inheritedPromotion === undefined) return false;
    const key = clusterKeyOf(this.#resource);
    const cluster = this.#deps.stores.of<BrokerCluster>(brokerClusters).get(key);
    return showsRestore(cluster) || this.#deps.admin.wasRestored(key);
  }

  /** A failback can begin before the operator has seen the end of the promotion. A refusal must not prevent a failover. */
  async #noteBeginning(mirror: ObservedMirror, promotion: string): Promise<void> {
    const memory = memoryIn(mirror);
    if (memory.begun?.promotion === promotion) return;
    try {
      await this.#remember({ ...memory, begun: { promotion, lastFailbackAtMs: lastFailbackAtMs(mirror) } });
    } catch (error) {
      if (!(error instanceof BrokerRefusal)) throw error;
    }
  }

  /** Each attempt holds the forwarded writes. Attempts without a pause between them would stop the producers. */
  #latelyGivenUp({ topics }: ObservedMirror): Summary | undefined {
    const nowMs = this.#deps.clock.wall();
    const topic = topics.find(
      ({ promotionProblem, changedAtMs }) =>
        promotionProblem !== null && Math.abs(nowMs - changedAtMs) < attemptPauseMs,
    );
    return (
      topic && working('PromotionGivenUp', `${topic.promotionProblem} The operator tries again in a minute.`)
    );
  }

  /**
   * After a failback, a person removes the field. The same value then asks for a new promotion. A mirror without a memory gets an empty one,
   * so that a failover is possible also if its settings could never be stored.
   */
  async #forgetPromotion(mirror: ObservedMirror): Promise<undefined> {
    const { promotion, begun, matchedTopics: _matchedTopics, ...others } = memoryIn(mirror);
    if (promotion !== undefined || begun !== undefined || !hasMemory(mirror)) await this.#remember(others);
  }
}

export function refusalSummary({ code, detail, message }: BrokerRefusal): Summary {
  const words = `The brokers refuse a request: ${withoutFinalPeriod(detail || message)}.`;
  return code === 'INVALID_CONFIG' ? stalled('InvalidConfig', words) : stalled('Refused', words);
}
