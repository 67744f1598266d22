/** The steps and checks that the stories about the copy share. Their mirror is named `old`. */
import assert from 'node:assert/strict';
import { alterMirror, type MirrorVerb } from '../../../../client/admin/mirrors.ts';
import { deleteRecords } from '../../../../client/admin/repair/record-deletion.ts';
import { compareClusters } from '../../../../client/compare/compare.ts';
import {
  surveyMirrorApi,
  surveyMirrorRequest,
  type SurveyMirrorResponsePartition,
} from '../../../../common/protocol/generated/survey-mirror.ts';
import type { MirrorFailure } from '../../../../common/protocol/mirror/mirror-problem.ts';
import type { TopicMirror } from '../../../../common/protocol/mirror/topic-mirror.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory, type TwoClusters, type TwoClustersOptions } from '../two-clusters.ts';
import { ClusterClient } from '../../../support/wire/cluster-client.ts';
import { fixedRecord } from '../../../support/wire/fixed-records.ts';

export class CopyStory {
  readonly clusters: TwoClusters;
  readonly source: MirrorSide;
  readonly target: MirrorSide;
  /** Writes to the source cluster. */
  readonly writer: ClusterClient;

  constructor(clusters: TwoClusters) {
    this.clusters = clusters;
    this.source = clusters.source;
    this.target = clusters.target;
    this.writer = new ClusterClient(clusters.source.cluster);
  }

  sleep(ms: number): Promise<void> {
    return this.clusters.world.sleep(ms);
  }

  /** Writes one batch to the source cluster. Each value is its own key. */
  async write(values: readonly string[], partition = 0): Promise<void> {
    const timestamp = this.source.machine(1).clock.wall();
    const records = values.map((value) => fixedRecord(value.slice(0, 20), value, { timestamp }));
    await this.writer.append(orders, records, partition);
  }

  async deleteBefore(offset: number): Promise<void> {
    const { cluster } = this.source;
    await deleteRecords(cluster, await cluster.route(orders), { partition: 0, first: 0, last: offset - 1 });
  }

  /** Resolves when the target cluster has a leader for `orders`. */
  async create(configs: Readonly<Record<string, string>> = {}): Promise<void> {
    const all = {
      'bootstrap.servers': this.source.bootstrapServers,
      'caudal.promote.quiet.ms': '0',
      ...configs,
    };
    await alterMirror(this.target.cluster, { name: 'old', action: 'create', configs: all });
    await this.target.eventually('the mirrored topic has a leader', () => this.target.leader() !== undefined);
  }

  async steer(action: MirrorVerb): Promise<void> {
    await alterMirror(this.target.cluster, { name: 'old', action });
    // The leaders learn of the decision a moment after the controller.
    await this.sleep(100);
  }

  get state(): TopicMirror {
    return this.target.image.topics.visibleByName.get(orders)!.mirror!;
  }

  /** What the leader of the first partition tells the controller. */
  async report(): Promise<SurveyMirrorResponsePartition> {
    const report = await this.#findReport();
    assert.ok(report, 'the leader reports its partition');
    return report;
  }

  async #findReport(): Promise<SurveyMirrorResponsePartition | undefined> {
    const { target } = this;
    const request = { api: surveyMirrorApi, version: 0, request: surveyMirrorRequest({ name: 'old' }) };
    const { partitions } = await target.raw.ask(target.partition().leader, request);
    return partitions.find(({ index }) => index === 0);
  }

  untilReported(what: string, isTrue: (report: SurveyMirrorResponsePartition) => boolean): Promise<void> {
    return this.target.eventually(what, async () => {
      const report = await this.#findReport();
      return report !== undefined && isTrue(report);
    });
  }

  untilFinalEnd(): Promise<void> {
    return this.target.eventually(
      'the promotion finds the end of the source',
      async () => this.state.phase === 'promoted' || (await this.#findReport())?.isAtFinalEnd === true,
    );
  }

  untilEnd(end: number): Promise<void> {
    return this.target.eventually(
      'the copy reaches its end',
      () => this.target.leader()?.highWatermark === end,
    );
  }

  untilStart(start: number): Promise<void> {
    const { target } = this;
    return target.eventually('each replica has the log start of the source', () =>
      target.brokers.keys().every((id) => target.log(id).logStartOffset === start),
    );
  }

  /** Returns the message of the failure. */
  async untilFailed(cause: MirrorFailure): Promise<string> {
    await this.target.eventually('the partition fails', () => this.state.partitions[0]!.failure !== '');
    const { failure, failureMessage } = this.state.partitions[0]!;
    assert.equal(failure, cause, failureMessage);
    return failureMessage;
  }

  /** Waits until each partition of `orders` is copied. Then it compares all records of the two clusters. */
  async assertCopied(): Promise<void> {
    const { source, target } = this;
    await target.eventually('the copy reaches its end', () =>
      source.partitions().every((_, index) => {
        const end = source.leader(orders, index)?.highWatermark;
        return end !== undefined && target.leader(orders, index)?.highWatermark === end;
      }),
    );
    // A comparison does not repeat its first request, and a power cut leaves dead connections behind.
    for (const { cluster } of [source, target]) await cluster.retry(() => cluster.metadata([]));
    const { crc32c, compression } = target.machine(1).ports;
    const skip = ['settings', 'groups', 'acls', 'users', 'quotas', 'schemas'] as const;
    const sides = { OLD: source.cluster, NEW: target.cluster };
    const { findings } = await compareClusters(sides, { crc32c, compression, all: true, skip });
    const messages = findings.filter(({ kind }) => kind !== 'note').map(({ message }) => message);
    assert.deepEqual(messages, [], 'the copy differs from its source');
  }
}

export function copyStory(
  title: string,
  story: (story: CopyStory) => Promise<void>,
  options?: TwoClustersOptions,
): void {
  mirrorStory(title, (clusters) => story(new CopyStory(clusters)), options);
}
