/** A controller with the mirror `old`, for tests of single decisions. Each of its topics has two partitions on broker 1. */
import { decideMirrorRequest } from '../../../../broker/features/mirror/rules/controller/mirror-request.ts';
import { decideMirrorStep } from '../../../../broker/features/mirror/rules/controller/mirror-step.ts';
import { registeredFeatures } from '../../../../broker/core/metadata/features.ts';
import type { MetadataRecord } from '../../../../broker/core/metadata/metadata-record.ts';
import { type MirrorImage, mirrorNamed } from '../../../../broker/core/metadata/feature-records/mirrors.ts';
import { recordOfTopic } from '../../../../broker/core/metadata/topics.ts';
import { describeMirror } from '../../../../broker/features/mirror/rules/control/mirror-description.ts';
import {
  MirrorReports,
  type TopicOfMirror,
  topicsOfMirror,
} from '../../../../broker/features/mirror/rules/control/mirror-reports.ts';
import {
  type MirrorStep,
  nextMirrorStep,
} from '../../../../broker/features/mirror/rules/control/next-step.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import {
  alterMirrorRequest,
  type AlterMirrorRequest,
  type AlterMirrorResponse,
} from '../../../../common/protocol/generated/alter-mirror.ts';
import type { DescribeMirrorsResponseMirror } from '../../../../common/protocol/generated/describe-mirrors.ts';
import {
  topicMirrorRecord,
  topicMirrorRecordPartition,
} from '../../../../common/protocol/generated/record/topic-mirror-record.ts';
import {
  surveyMirrorResponse,
  type SurveyMirrorResponse,
  surveyMirrorResponsePartition,
  type SurveyMirrorResponsePartition,
} from '../../../../common/protocol/generated/survey-mirror.ts';
import { ClusterFixture } from '../../metadata/cluster-fixture.ts';

/** Returns the fields in which a report differs from that of a quiet partition without lag. Undefined leaves the report out. */
export type Reporter = (topic: string, index: number) => Partial<SurveyMirrorResponsePartition> | undefined;

export const settings = (
  values: Readonly<Record<string, string | null>>,
): Pick<AlterMirrorRequest, 'configs'> => ({
  configs: Object.entries(values).map(([name, value]) => ({ name, value })),
});

export const source = { 'bootstrap.servers': 'kafka:9092' };

export const login = {
  'security.protocol': 'SASL_PLAINTEXT',
  'sasl.mechanism': 'PLAIN',
  'sasl.jaas.config':
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="u" password="hunter2";',
};

export class MirrorFixture extends ClusterFixture {
  /** The response to the last request. */
  response: AlterMirrorResponse | undefined;

  /** Without `topics`, there is no mirror yet. */
  constructor(topics?: readonly string[], staticConfigs: ReadonlyMap<string, string> = new Map()) {
    super(0, {}, new Map([['num.partitions', '2'], ...staticConfigs]));
    this.register(1, { features: registeredFeatures });
    this.heartbeat(1);
    if (topics === undefined) return;
    this.create('__consumer_offsets', []);
    this.ask('create', settings(source));
    for (const name of topics) this.addMirrored(name);
  }

  write(...records: readonly MetadataRecord[]): void {
    this.do('stepMirror', () => ({ records, response: undefined }));
  }

  addMirrored(name: string): void {
    this.create(name, []);
    const topic = this.image.topics.visibleByName.get(name)!;
    const partitions = topic.partitions.map(() => topicMirrorRecordPartition({}));
    const mirror = { ...topicMirrorRecord({ mirror: 'old', partitions }), phase: 'copying' } as const;
    this.write(recordOfTopic({ ...topic, mirror }, partitions.length));
  }

  get mirror(): MirrorImage {
    return mirrorNamed(this.image, 'old')!;
  }

  get topics(): TopicOfMirror[] {
    return topicsOfMirror(this.image.topics.visibleByName.values(), 'old');
  }

  /** The phases of the topics, in the order of their names. */
  get phases(): string {
    return this.topics.map(({ mirror }) => mirror.phase).join(' ');
  }

  /** Returns the name of the error code. */
  ask(
    action: string,
    fields: Partial<AlterMirrorRequest> = {},
    reports: MirrorReports = this.reports(),
  ): string {
    const request = alterMirrorRequest({ name: 'old', action, ...fields });
    this.response = this.do('alterMirror', (view, now) =>
      decideMirrorRequest({ ...view, now, request, voterIds: [], reports }),
    );
    return errorName(this.response.errorCode);
  }

  /** Without changes, the survey has everything that a promotion waits for. */
  reports(reporter: Reporter = () => ({}), fields: Partial<SurveyMirrorResponse> = {}): MirrorReports {
    const { topics } = this;
    const healthy = { endOffset: 7, sourceEndOffset: 7, lagMs: 0, quietMs: 60_000, isAtFinalEnd: true };
    const partitions = topics.flatMap(({ id: topicId, name, partitions: own, mirror: { attempt } }) =>
      own.flatMap(({ leaderEpoch }, index) => {
        const changes = reporter(name, index);
        const report = { topicId, index, leaderEpoch, attempt, ...healthy, ...changes };
        return changes === undefined ? [] : [surveyMirrorResponsePartition(report)];
      }),
    );
    const complete = {
      partitions,
      syncedOffset: this.image.lastContainedOffset,
      finalOffsetsPartitions: [0, 1],
    };
    const finalOffsetsAttempt = topics.find(({ mirror }) => mirror.phase === 'holding')?.mirror.attempt ?? -1;
    return new MirrorReports([{ ...surveyMirrorResponse({ ...complete, ...fields }), finalOffsetsAttempt }]);
  }

  next(reports: MirrorReports = this.reports(), heldMs = 0): MirrorStep | undefined {
    return nextMirrorStep({ image: this.image, mirror: this.mirror, topics: this.topics, reports, heldMs });
  }

  /** Returns the phases after the step. */
  step(step: MirrorStep | undefined): string {
    if (step !== undefined) this.do('stepMirror', (view, now) => decideMirrorStep({ ...view, now }, step));
    return this.phases;
  }

  /** All leaders report their reset markers. */
  finish(): string {
    return this.step(this.next(this.reports(() => ({ resetOffset: 7 }))));
  }

  describe(reports: MirrorReports = this.reports()): DescribeMirrorsResponseMirror {
    return describeMirror(this.image, this.mirror, reports, true);
  }
}
