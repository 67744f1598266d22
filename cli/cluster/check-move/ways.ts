/** Decides which of the ways in docs/migrate/migration.md fit a cluster. A way never fits for certain while a fact that it needs is unread. */
import { levelsForTakeover } from '../../../broker/offline/kafka-settings.ts';
import type { FeatureDescription } from '../../../client/admin/features.ts';
import { type BrokerFacts, dataFoldersOf, type KafkaFacts, listed, valueOf } from './facts.ts';
import { type SettingFinding, streamsGroups, tieredTopics } from './findings.ts';

export interface Way {
  readonly way: 'live' | 'import' | 'image' | 'mirror';
  readonly fits: 'yes' | 'no' | 'unknown';
  /** The reasons against the way. If there are none: what it needs, and what it leaves behind. */
  readonly notes: readonly string[];
}

function wayOf(
  way: Way['way'],
  facts: KafkaFacts,
  against: readonly string[],
  notes: readonly string[],
): Way {
  if (against.length > 0) return { way, fits: 'no', notes: [...new Set(against)] };
  if (facts.unread.length === 0) return { way, fits: 'yes', notes };
  return { way, fits: 'unknown', notes: ['Nothing that could be read is against it.', ...notes] };
}

const lacksKRaft = ({ release }: BrokerFacts): boolean => release !== undefined && release.mode !== 'KRaft';

const withoutKRaft = ({ brokers }: KafkaFacts): string[] =>
  brokers
    .filter(lacksKRaft)
    .map(({ release }) =>
      release?.mode === 'ZooKeeper'
        ? 'It needs KRaft, and the cluster uses ZooKeeper.'
        : 'It needs KRaft, and the cluster shows no sign of it.',
    );

interface LevelPlan {
  readonly steps: string[];
  readonly against: string[];
}

/** Adds what the features of one broker need before Caudal can take over the quorum. */
function planLevels(features: readonly FeatureDescription[], version: string, plan: LevelPlan): void {
  for (const { name, level } of features)
    if (level > 0 && !levelsForTakeover.some((ours) => ours.name === name))
      plan.steps.push(`kafka-features.sh disable --feature ${name}`);
  for (const { name, minSupportedVersion: min, maxSupportedVersion: max } of levelsForTakeover) {
    const { level = 0, maxSupported = 0 } = features.find((theirs) => theirs.name === name) ?? {};
    if (level > max)
      plan.against.push(`${name} has level ${level}, and Caudal supports it only up to ${max}.`);
    else if (maxSupported < min) plan.against.push(`It needs Kafka 4.4 on all nodes, and found ${version}.`);
    else if (level < min) plan.steps.push(`kafka-features.sh upgrade --feature ${name}=${min}`);
  }
}

function liveMove(facts: KafkaFacts): Way {
  const plan: LevelPlan = { steps: [], against: withoutKRaft(facts) };
  for (const { features, release } of facts.brokers)
    if (features !== undefined && release !== undefined) planLevels(features, release.version, plan);
  const tiered = tieredTopics(facts);
  if (tiered.length > 0)
    plan.against.push(
      `It would lose the records of ${listed('topic', tiered)} that are only in remote storage.`,
    );
  const streams = streamsGroups(facts);
  if (streams.length > 0)
    plan.against.push(
      `It disables streams groups, which would stop the applications of ${listed('group', streams)}.`,
    );
  const notes = [...new Set(plan.steps)].map((step) => `First run: ${step}`);
  return wayOf('live', facts, plan.against, notes);
}

/** The import reads one folder, which must have the metadata log too. */
function hasOneFolder(broker: BrokerFacts): boolean {
  const folders = new Set(dataFoldersOf(broker));
  const ofMetadata = valueOf(broker.settings, 'metadata.log.dir');
  if (ofMetadata !== undefined) folders.add(ofMetadata);
  return folders.size <= 1;
}

function folderImport(facts: KafkaFacts, settings: readonly SettingFinding[]): Way {
  const against = withoutKRaft(facts);
  const partitions = facts.topics
    .filter(({ isInternal }) => !isInternal)
    .flatMap((topic) => topic.partitions);
  const complete = facts.brokers.filter(({ id }) => partitions.every((isr) => isr.includes(id)));
  const sources = complete.filter(hasOneFolder).map(({ id }) => id);
  if (complete.length === 0) against.push('No broker has an in-sync replica of each partition.');
  else if (sources.length === 0)
    against.push('It reads one folder, and the partitions and the metadata log of a broker are in several.');
  const rejected = settings.filter(({ of, kind }) => of === 'topic' && kind === 'rejected');
  const leftOut = [...new Set([...tieredTopics(facts), ...rejected.flatMap(({ where }) => where)])];
  if (leftOut.length > 0)
    against.push(`It would leave out ${listed('topic', leftOut)}, because of tiering or a rejected setting.`);
  const notes = [
    `Stop all producers and then Kafka, and import the folder of broker ${sources[0]}. The result is a single broker.`,
    'ACLs, users, quotas and the offsets of groups are not imported.',
  ];
  const way = wayOf('import', facts, against, notes);
  const doubts = importDoubts(facts);
  return way.fits === 'no' || doubts.length === 0
    ? way
    : { ...way, fits: 'unknown', notes: [...doubts, ...notes] };
}

/** Returns the possible problems that only the files of Kafka can confirm. */
function importDoubts({ topics, brokers }: KafkaFacts): string[] {
  const doubts: string[] = [];
  if (topics.some(({ name }) => name === '__transaction_state'))
    doubts.push(
      'The cluster has transactions. The import leaves out the topics that have aborted or open ones.',
    );
  const known = levelsForTakeover.find(({ name }) => name === 'metadata.version')!;
  const levels = brokers.flatMap(({ features = [] }) => features);
  if (levels.some(({ name, level }) => name === known.name && level > known.maxSupportedVersion))
    doubts.push('The metadata is newer than this release of Caudal, so the import may refuse it.');
  return doubts;
}

function imageChange(facts: KafkaFacts): Way {
  const isInUse =
    facts.topics.some(({ isInternal }) => !isInternal) || (facts.acls ?? 0) > 0 || (facts.users ?? 0) > 0;
  const loss = 'It keeps only the settings, so it is for clusters whose topics, users and ACLs may be lost.';
  return wayOf('image', facts, isInUse ? [loss] : [], ['The cluster has no topics, users or ACLs to keep.']);
}

function mirrorCopy(facts: KafkaFacts): Way {
  const isTooOld = facts.brokers.some(({ release }) => release?.version === 'Kafka before 2.0');
  const tiered = tieredTopics(facts);
  const notes = [
    'Start a new cluster, and run there: caudal mirror create NAME --source ADDRESS',
    ...(tiered.length === 0
      ? []
      : [
          `It also copies the remote records of ${listed('topic', tiered)}, so give the new cluster a bucket.`,
        ]),
  ];
  return wayOf('mirror', facts, isTooOld ? ['It needs Kafka 2.0 or later.'] : [], notes);
}

export const waysOf = (facts: KafkaFacts, settings: readonly SettingFinding[]): Way[] => [
  liveMove(facts),
  folderImport(facts, settings),
  imageChange(facts),
  mirrorCopy(facts),
];

/** Returns what the owner of a cluster can do if no way fits. */
export const alternatives = (ways: readonly Way[]): string[] =>
  ways.every(({ fits }) => fits === 'no') ? ['Upgrade Kafka to 2.0 or later. Then use a mirror.'] : [];
