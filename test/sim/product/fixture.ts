/** What the clients, the administrator and the checks know of the simulated product. */
import type { TopicImage } from '../../../broker/core/metadata/topics.ts';
import { CommandError } from '../../../cli/terminal/failure.ts';
import { ElectionRefusal } from '../../../client/admin/unclean-election.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { Violation } from '../../support/violation.ts';
import type { FaultyCluster } from '../cluster/faulty-cluster.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import type { CheckedReader } from './model/checked-reader.ts';
import type { Ledger } from './model/ledger.ts';
import type { OldReader } from './model/old-reader.ts';
import type { PartitionHistory } from './model/partition-history.ts';
import type { WatchedBucket } from './model/watched-bucket.ts';
import type { WrittenRecord } from './model/written-records.ts';
import type { Setup } from './setup.ts';

export interface RecordCopy {
  readonly fixture: Fixture;
  readonly history: PartitionHistory;
  readonly record: WrittenRecord;
}

/** The part of `account/account.ts` that the other checks use. */
export interface RecordCopies {
  copiesOf(record: WrittenRecord): readonly RecordCopy[];
  isGivenUp(record: WrittenRecord): boolean;
  isLater(later: WrittenRecord, record: WrittenRecord): boolean;
}

export interface Fixture extends FaultyCluster {
  readonly setup: Setup;
  readonly ledger: Ledger;
  /** Both clusters of a mirror have the same one. */
  readonly account: RecordCopies;
  readonly bucket: WatchedBucket;
  readonly reader: CheckedReader;
  /** Undefined in a run without old clients. */
  readonly oldReader: OldReader | undefined;
  /** The names that producers write to. The administrator makes sure that a topic has each of them. */
  readonly topicNames: readonly string[];
  /** The topic in the newest metadata. */
  topicNamed(name: string): TopicImage | undefined;
  /** The administrator restores only the points after this simulated time. The first ones lack the topics and the groups. */
  preparedAtMs: number;
  /** The last point that the administrator has asked for before a restore, and the simulated time of that request. */
  requestedPoint: { readonly atMs: number; readonly number: number };
  /** The output of a command has named a group for a topic. Each entry has both names, with a space between them. */
  readonly namedGroups: Set<string>;
  /** While an action destroys copies on purpose, these faults do not begin. */
  sparedFaults: readonly string[];
  /** The simulated times up to which any fault of the brokers or their network, and a full disk, may have had an effect. */
  disturbedUntilMs: number;
  fullDiskUntilMs: number;
  hasSickBroker: boolean;
  /** The fetches of the first broker from the second one get no response, until the returned function is called. */
  blockReplication(follower: SimMachine, leader: SimMachine): () => void;
  /** Resolves when a broker serves, and all that serve have the same metadata. */
  untilAgreed(): Promise<void>;
  newMachine(): SimMachine;
  /** A client on a machine of its own, which gives up after a few seconds. */
  newClient(): Cluster;
  /** Adds a line to the timeline that a failure prints. */
  readonly note: (text: string) => void;
  /** Counts a situation that the run has met. The test fails if its seeds miss an important one. */
  readonly count: (name: string, times?: number) => void;
}

export const isRefusal = (error: unknown): error is Error =>
  error instanceof KafkaClientError || error instanceof CommandError || error instanceof ElectionRefusal;

/** Resolves with undefined if the operation fails because of a fault, or is refused. */
export const attempted = <Result>(operation: Promise<Result>): Promise<Result | undefined> =>
  operation.catch((error: unknown) => {
    if (!isRefusal(error)) throw error;
    return undefined;
  });

export const sickMsMax = 25_000;

/** No fault delays a request for longer. A request that has timed out may take effect until then, also on a later topic of its name. */
export const requestLifeMs = ({ setup }: Fixture): number =>
  11_000 + (setup.features.has('sickness') ? sickMsMax : 0);

const insistMsMax = 200_000;

/** Repeats an operation until it resolves with true. Returns the number of attempts. */
export async function insist(
  { world }: Fixture,
  what: string,
  isDone: () => Promise<boolean>,
  extraMs = 0,
): Promise<number> {
  const endMs = world.timers.nowMs + insistMsMax + extraMs;
  let reason = 'it has no effect';
  for (let attempts = 1; world.timers.nowMs < endMs; attempts++) {
    try {
      if (await isDone()) return attempts;
    } catch (error) {
      if (!isRefusal(error)) throw error;
      reason = error.message;
    }
    await world.sleep(300);
  }
  throw new Violation(`the administrator cannot ${what}: ${reason}`);
}
