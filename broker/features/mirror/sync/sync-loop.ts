// Runs the passes of one mirror, one at a time, while this node is the active controller. A pass reads the source cluster, and stores what
// differs: topics and partitions, then settings, then ACLs. The loop keeps nothing that a new controller would need.

import type { Cluster } from '../../../../client/cluster.ts';
import type { Loop, Tasks } from '../../../../common/flow/tasks.ts';
import { decideSourcePin } from '../rules/controller/sync/sync-origin.ts';
import type { ConfigValues } from '../../../core/metadata/configs.ts';
import {
  isMirrorActive,
  type MirrorImage,
  mirrorNamed,
  sourceClusterIdNote,
} from '../../../core/metadata/feature-records/mirrors.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import { mirrorSettingsOf } from '../rules/mirror-settings.ts';
import { aclTagNote } from '../rules/sync/acl-plan.ts';
import { LateWriteTally } from '../rules/sync/late-write-tally.ts';
import type { SyncProblem } from '../rules/sync/source-topic.ts';
import type { MirrorPhase } from '../../../../common/protocol/mirror/topic-mirror.ts';
import { ProposalError } from '../../../host/controller/controller-gate.ts';
import { pauseAfterPass } from '../rules/sync/sync-pause.ts';
import type { MirrorSources } from '../source/mirror-sources.ts';
import { sourceProblem } from '../source/source-problem.ts';
import { syncAcls } from './acl-sync.ts';
import { findLateWrites } from './late-writes.ts';
import { SettingsSync } from './settings-sync.ts';
import type { SyncEnvironment, SyncPass } from './sync-pass.ts';
import { syncTopics } from './topic-sync.ts';
import { type MirrorReports, type TopicOfMirror, topicsOfMirror } from '../rules/control/mirror-reports.ts';
import { EndsAfterFolds } from './source-layouts.ts';
import { wholeMirror } from '../rules/outcomes.ts';

export interface SyncLoopOptions extends SyncEnvironment {
  readonly sources: MirrorSources;
  readonly tasks: Tasks;
}

/** A pass is interrupted if the controller does not take one of its commands. The problems of the pass before it then stay. */
type PassEnd = readonly SyncProblem[] | 'interrupted';

const loggedProblemsMax = 10;

export class SyncLoop {
  /** The problems that the last pass has found. */
  problems: readonly SyncProblem[] = [];
  /** The offset of the metadata at the start of the last pass that has found all partitions of the topics in `holding`. */
  syncedOffset = -1;
  readonly #options: SyncLoopOptions;
  readonly #name: string;
  readonly #settings = new SettingsSync();
  readonly #foldEnds = new EndsAfterFolds();
  #reports: MirrorReports | undefined;
  readonly #lateWrites = new LateWriteTally();
  #source:
    | { readonly settings: ConfigValues; readonly cluster: Cluster; readonly usesIam: boolean }
    | undefined;
  readonly #tasks: Tasks;
  readonly #loop: Loop;
  #isInPass = false;
  #isCheckingLateWrites = false;

  constructor(options: SyncLoopOptions, name: string) {
    this.#options = options;
    this.#name = name;
    this.#tasks = options.tasks.child('sync');
    this.#loop = this.#tasks.repeat(0, () => this.#run());
  }

  /** Begins the next pass as soon as possible. */
  hurry(): void {
    // A pass that still waits for the former address or login would delay the new settings.
    if (this.#source?.settings !== this.#mirror()?.settings) this.#disconnect();
    this.#loop.wake();
  }

  /** A copy that waits for a pass must not wait for the interval. */
  onReports(reports: MirrorReports | undefined): void {
    if (reports !== this.#reports && reports?.awaitsLayout === true && !this.#isInPass) this.hurry();
    this.#reports = reports;
  }

  close(): void {
    this.#tasks.cancel();
    this.#disconnect();
  }

  #mirror(): MirrorImage | undefined {
    return this.#tasks.isStopped ? undefined : mirrorNamed(this.#options.image(), this.#name);
  }

  #topics(): TopicOfMirror[] {
    return topicsOfMirror(this.#options.image().topics.visibleByName.values(), this.#name);
  }

  #topicsIn(phase: MirrorPhase): TopicImage[] {
    return this.#topics().filter(({ mirror }) => mirror.phase === phase);
  }

  #disconnect(): void {
    this.#source?.cluster.close();
    this.#source = undefined;
  }

  async #run(): Promise<number> {
    const mirror = this.#mirror();
    if (mirror === undefined) return Infinity;
    this.#isInPass = true;
    const end = await this.#pass(mirror);
    this.#isInPass = false;
    const isOutdated = this.#mirror()?.settings !== mirror.settings;
    if (end !== 'interrupted' && !isOutdated) this.#report(end);
    return pauseAfterPass(this.#topics(), {
      syncIntervalMs: mirrorSettingsOf(mirror.settings).syncIntervalMs,
      // An error of the source cluster closes the connection.
      hasFailed: end === 'interrupted' || this.#source === undefined,
      syncedOffset: this.syncedOffset,
    });
  }

  async #pass(mirror: MirrorImage): Promise<PassEnd> {
    const promoted = new Map(this.#topicsIn('promoted').map((topic) => [topic.name, topic]));
    const isActive = isMirrorActive(mirror);
    if (!isActive && promoted.size === 0) {
      this.#disconnect();
      return [];
    }
    try {
      const source = await this.#connect(mirror);
      const problems = isActive ? await this.#copy(source, mirror) : [];
      // This check can wait for a broker that is down, and the next pass must not wait with it.
      if (promoted.size > 0) this.#tasks.run(() => this.#checkLateWrites(source, promoted));
      return [...problems, ...this.#lateWrites.problems(promoted)];
    } catch (error) {
      if (error instanceof ProposalError) return 'interrupted';
      const problem = { ...sourceProblem(error), topic: wholeMirror };
      this.#disconnect();
      return [...(isActive ? [problem] : []), ...this.#lateWrites.problems(promoted)];
    }
  }

  /** People switch the source cluster off after a promotion, so its errors are no problem here. */
  async #checkLateWrites(source: Cluster, promoted: ReadonlyMap<string, TopicImage>): Promise<void> {
    if (this.#isCheckingLateWrites) return;
    this.#isCheckingLateWrites = true;
    try {
      await findLateWrites(source, promoted, this.#lateWrites);
    } catch (error) {
      const { message: reason } = sourceProblem(error);
      this.#options.ports.logger.debug('the source of promoted topics cannot be checked', {
        mirror: this.#name,
        reason,
      });
    } finally {
      this.#isCheckingLateWrites = false;
    }
  }

  async #connect(mirror: MirrorImage): Promise<Cluster> {
    if (this.#source?.settings === mirror.settings) return this.#source.cluster;
    this.#disconnect();
    const usesIam = this.#options.sources.usesIam(mirror);
    const cluster = await this.#options.sources.open(mirror, 'sync');
    this.#source = { settings: mirror.settings, cluster, usesIam };
    if (this.#tasks.isStopped) this.#disconnect();
    return cluster;
  }

  /** The first pass stores the source's cluster id and the tag for ACLs. Returns the mirror with both, unless it has changed meanwhile. */
  async #pinned(source: Cluster, mirror: MirrorImage): Promise<MirrorImage | undefined> {
    const hasNotes = ({ notes }: MirrorImage): boolean =>
      notes.has(sourceClusterIdNote) && notes.has(aclTagNote);
    if (hasNotes(mirror)) return mirror;
    const command = {
      mirror: mirror.name,
      clusterId: (await source.metadata([])).clusterId ?? '',
      bootstrapServers: mirror.settings.get('bootstrap.servers'),
      random: this.#options.ports.random.uuid(),
    };
    await this.#options.propose((view) => decideSourcePin(view, command));
    const current = this.#mirror();
    return current?.settings === mirror.settings && hasNotes(current) ? current : undefined;
  }

  async #copy(source: Cluster, known: MirrorImage): Promise<SyncProblem[]> {
    const mirror = await this.#pinned(source, known);
    if (mirror === undefined) return [];
    const origin = { mirror: mirror.name, clusterId: mirror.notes.get(sourceClusterIdNote)! };
    // A change of the settings may exclude what this pass has read.
    const propose: SyncPass['propose'] = (decide) =>
      this.#mirror()?.settings === mirror.settings
        ? this.#options.propose(decide)
        : Promise.reject(new ProposalError('closed', 'the settings of the mirror have changed'));
    const pass: SyncPass = { ...this.#options, mirror, source, origin, propose };
    const startOffset = this.#options.image().lastContainedOffset;
    const holding = this.#topicsIn('holding').map(({ name }) => name);
    const topics = await syncTopics(pass, this.#foldEnds);
    const settingProblems = await this.#settings.run(pass, topics.followed, holding);
    const aclProblems = await syncAcls(pass, this.#source?.usesIam === true);
    if (!holding.some((name) => topics.incomplete.has(name))) this.syncedOffset = startOffset;
    return [...topics.problems, ...settingProblems, ...aclProblems];
  }

  /** Logs only new problems, because each pass finds the old ones again. */
  #report(problems: readonly SyncProblem[]): void {
    const keyOf = ({ cause, topic }: SyncProblem): string => `${cause} ${topic}`;
    const known = new Set(this.problems.map(keyOf));
    const added = problems.filter((problem) => !known.has(keyOf(problem)));
    for (const { cause, message: reason } of added.slice(0, loggedProblemsMax))
      this.#options.ports.logger.warn('a mirror has a problem', { mirror: this.#name, cause, reason });
    this.problems = problems;
  }
}
