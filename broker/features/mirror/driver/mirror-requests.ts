// Executes AlterMirror and DescribeMirrors on the active controller, and checks AlterMirror on the broker that receives it.

import { offset } from '../../../../common/base/brand.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  type AlterMirrorRequest,
  alterMirrorResponse,
  type AlterMirrorResponse,
  type AlterMirrorResponseWarning,
} from '../../../../common/protocol/generated/alter-mirror.ts';
import {
  type DescribeMirrorsRequest,
  describeMirrorsResponse,
  type DescribeMirrorsResponse,
} from '../../../../common/protocol/generated/describe-mirrors.ts';
import { timedOut } from '../../../../common/flow/tasks.ts';
import type { ConfigCache } from '../../../core/config/config-cache.ts';
import { failingTopics, isRecovery, topicsToSearch } from '../rules/controller/cut/cut-selection.ts';
import { decideMirrorRequest } from '../rules/controller/mirror-request.ts';
import { changedSettings, namesSourceFile, settingsAfter } from '../rules/controller/mirror-setup.ts';
import { mirrorVersion } from '../../../core/metadata/features.ts';
import { type MirrorImage, mirrorNamed, mirrorsIn } from '../../../core/metadata/feature-records/mirrors.ts';
import { describeMirror } from '../rules/control/mirror-description.ts';
import { MirrorReports } from '../rules/control/mirror-reports.ts';
import type { MirrorSources } from '../source/mirror-sources.ts';
import type { DriverContext } from './driver-context.ts';
import { failbackNotes } from './failback-notes.ts';
import type { MirrorDriver } from './mirror-driver.ts';
import { featureRules } from '../../../core/controller/feature-rules.ts';
import { wholeMirror } from '../rules/outcomes.ts';

export interface MirrorRequestsOptions
  extends Pick<DriverContext, 'ports' | 'tasks' | 'metadata' | 'controller'> {
  readonly driver: MirrorDriver;
  readonly configs: ConfigCache;
  /** Ids of the nodes that may become the active controller. */
  readonly voterIds: () => readonly number[];
  readonly sources: Pick<MirrorSources, 'probe' | 'open' | 'settingsProblem'>;
  /** The id of this cluster. */
  readonly clusterId: string;
}

export type MirrorCheck =
  | { readonly response: AlterMirrorResponse }
  /** The request goes to the active controller, and its response gets these warnings. */
  | { readonly warnings: readonly AlterMirrorResponseWarning[] };

const passed: MirrorCheck = { warnings: [] };

const unlistedWarning = (topic: string): AlterMirrorResponseWarning => ({
  topic,
  cause: 'topic-missing',
  message: `The source cluster does not list the topic ${topic}. Check its name, and that the user of the mirror has Describe on it.`,
});

/** The time for which a request waits for the slowest broker. A failover needs the answers only for its warnings. */
const answerWaitMs = 1_000;
const failoverAnswerWaitMs = 100;

/** More than the 5 s for a connection to one address, so that a second address gets its chance. */
const sourceCheckMsMax = 8_000;

/** All other settings describe the connection to the source cluster. */
const localSetting = /^(caudal(?!\.source\.)|topics?|groups|acls)\./;

/** Loads the code of mirrors. Returns undefined while this node starts. */
export type MirrorRequestsLoader = () => Promise<MirrorRequests> | undefined;

export class MirrorRequests {
  readonly #options: MirrorRequestsOptions;

  constructor(options: MirrorRequestsOptions) {
    this.#options = options;
  }

  /**
   * Returns the refusal of a request that must not go to the active controller. That node may be of a release without mirrors. And a source
   * cluster that is slow must not delay the other requests that this broker forwards.
   */
  async check(request: AlterMirrorRequest): Promise<MirrorCheck> {
    const { metadata, configs, voterIds, ports } = this.#options;
    const image = metadata.image();
    const hasSettings = request.action === 'create' || request.action === 'alter';
    if (!hasSettings && image.features.has(mirrorVersion)) return passed;
    const now = ports.clock.wall();
    const reports = new MirrorReports([]);
    // A trial of the controller's decision on this broker's metadata. Its records are dropped, so the offset and the reports are
    // placeholders.
    const order = {
      image,
      configs,
      rules: featureRules,
      nextOffset: offset(0),
      now,
      request,
      voterIds: voterIds(),
      reports,
    };
    const { response } = decideMirrorRequest(order);
    if (response.errorCode !== errorCode.NONE || !hasSettings) return { response };
    const known = mirrorNamed(image, request.name);
    if (!request.skipsSourceCheck) return this.#checkSource(request, known);
    if (!namesSourceFile(request)) return passed;
    const problem = this.#options.sources.settingsProblem(
      settingsAfter(known?.settings ?? new Map(), request),
    );
    return problem === undefined ? passed : { warnings: [{ topic: wholeMirror, ...problem }] };
  }

  /** A change that keeps the connection is not checked, so it works while the source cluster is down. */
  async #checkSource(request: AlterMirrorRequest, known: MirrorImage | undefined): Promise<MirrorCheck> {
    const before = known?.settings ?? new Map<string, string>();
    const settings = settingsAfter(before, request);
    if (changedSettings(before, settings).every((name) => localSetting.test(name))) return passed;
    const found = await this.#probe({
      name: request.name,
      settings,
      notes: known?.notes ?? new Map(),
    });
    if ('unlistedTopics' in found) return { warnings: found.unlistedTopics.map(unlistedWarning) };
    const blockers = [{ topic: wholeMirror, ...found }];
    const refusal = { errorCode: errorCode.INVALID_CONFIG, errorMessage: found.message, blockers };
    return { response: alterMirrorResponse(refusal) };
  }

  /** Each address of the source cluster has a timeout of its own, so this limits their sum. */
  async #probe(mirror: MirrorImage): ReturnType<MirrorSources['probe']> {
    const { sources, tasks } = this.#options;
    const addresses = mirror.settings.get('bootstrap.servers');
    const message = `The source cluster at ${addresses} has not answered within ${sourceCheckMsMax / 1000} s.`;
    const found = await tasks.withTimeout(sources.probe(mirror), sourceCheckMsMax);
    return found === timedOut ? { cause: 'source-unreachable', message } : found;
  }

  /** Rejects with ProposalError. */
  async alter(request: AlterMirrorRequest, mayDeleteAcls: boolean): Promise<AlterMirrorResponse> {
    const { controller, voterIds } = this.#options;
    const failing = request.action === 'plan-recovery' ? await this.#storeFailures(request) : [];
    if (failing.length > 0) return alterMirrorResponse({ isPending: true, topics: failing });
    const reports = await this.#reportsFor(request);
    const response = await controller.propose('alterMirror', (view, now) =>
      decideMirrorRequest({ ...view, now, request, voterIds: voterIds(), reports }),
    );
    const isPlan = request.action === 'plan-failback' && response.errorCode === errorCode.NONE;
    return isPlan && response.cuts.length > 0
      ? this.#withNotes(request.name, response, mayDeleteAcls)
      : response;
  }

  async #withNotes(
    name: string,
    plan: AlterMirrorResponse,
    mayDeleteAcls: boolean,
  ): Promise<AlterMirrorResponse> {
    const { metadata, sources, clusterId, ports, tasks } = this.#options;
    const image = metadata.image();
    const mirror = mirrorNamed(image, name);
    if (mirror === undefined) return plan;
    const { topics } = plan;
    const question = { image, mirror, clusterId, topics, timers: ports.timers, tasks, mayDeleteAcls };
    return { ...plan, ...(await failbackNotes(sources, question)) };
  }

  /**
   * A description shows a failure before the metadata has it, and a recovery selects its partitions by the metadata. Returns the topics whose
   * failure the plan must still wait for.
   */
  async #storeFailures(request: AlterMirrorRequest): Promise<string[]> {
    const { driver, metadata } = this.#options;
    const reports = await driver.reports(request.name, answerWaitMs);
    await driver.storeFailures(request.name, reports);
    return failingTopics(metadata.image(), request, reports);
  }

  async #reportsFor(request: AlterMirrorRequest): Promise<MirrorReports> {
    const { driver, metadata } = this.#options;
    const { action, name, validateOnly, planId } = request;
    const states = isRecovery(request) ? await driver.reports(name, answerWaitMs) : new MirrorReports([]);
    const searched = topicsToSearch(metadata.image(), request, states);
    if (searched.length > 0)
      return states.with(await driver.cutReports(name, planId, searched, answerWaitMs));
    if (action !== 'promote' && action !== 'stop') return new MirrorReports([]);
    return driver.reports(name, action === 'stop' && !validateOnly ? failoverAnswerWaitMs : answerWaitMs);
  }

  async describe({ names, includesPartitions }: DescribeMirrorsRequest): Promise<DescribeMirrorsResponse> {
    const { metadata, driver } = this.#options;
    const wanted = mirrorsIn(metadata.image()).filter(
      ({ name }) => names.length === 0 || names.includes(name),
    );
    const reports = await Promise.all(wanted.map(({ name }) => driver.reports(name, answerWaitMs)));
    const image = metadata.image();
    const mirrors = wanted.flatMap(({ name }, index) => {
      const mirror = mirrorNamed(image, name);
      return mirror === undefined ? [] : [describeMirror(image, mirror, reports[index]!, includesPartitions)];
    });
    return describeMirrorsResponse({ mirrors });
  }
}
