/** The two clusters of a comparison, its options, and the handling of requests that fail on one side. */
import type { Crc32c } from '../../common/port/checksum.ts';
import type { Compression } from '../../common/port/compression.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { ProtocolError } from '../../common/protocol/protocol-error.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError, KafkaClientError, UnsupportedApiError } from '../errors.ts';
import type { NameFilter } from './name-filter.ts';
import type { Area, Finding, Findings } from './report.ts';

export const sideNames = ['OLD', 'NEW'] as const;
export type SideName = (typeof sideNames)[number];
export type BothSides<T> = Readonly<Record<SideName, T>>;

export const otherSide = (side: SideName): SideName => (side === 'OLD' ? 'NEW' : 'OLD');

export interface ComparisonProgress {
  readonly area: Area;
  /** The finished part of the area, from 0 to 1. Undefined if it is unknown. */
  readonly share: number | undefined;
  readonly compared: number;
}

export interface ComparisonOptions {
  readonly crc32c: Crc32c;
  readonly compression: Compression;
  /** Compares every record instead of a sample. */
  readonly all?: boolean;
  readonly topics?: NameFilter;
  readonly groups?: NameFilter;
  readonly skip?: readonly Area[];
  readonly ignoredSettings?: readonly string[];
  readonly ignoresTimestamps?: boolean;
  /** Makes retention and compaction that have gone further on one side a note instead of lag. */
  readonly acceptsCleanup?: boolean;
  /** Maximum number of keys in memory for the check of compaction. A lower number causes more reads. */
  readonly keysMax?: number;
  /** Returns the comparison of the schemas, if both sides have a schema registry. It then replaces that of the topic `_schemas`. */
  readonly findRegistries?: (comparison: Comparison) => Promise<(() => Promise<void>) | undefined>;
  readonly onProgress?: (progress: ComparisonProgress) => void;
}

export interface MirroredTopicFacts {
  /** True if the topic was promoted or stopped. Clients then write to it, and groups read on. */
  readonly hasLeft: boolean;
  /** By partition, the end of the copied records. Only partitions that take the writes of clients have an entry. */
  readonly resetOffsets: ReadonlyMap<number, number>;
}

export interface Comparison {
  readonly clusters: BothSides<Cluster>;
  readonly options: ComparisonOptions;
  readonly findings: Findings;
  /** Set if both sides have a schema registry. */
  readonly compareSchemas?: (() => Promise<void>) | undefined;
  /** By name, the topics of NEW that belong to a mirror of OLD. */
  readonly mirroredTopics?: ReadonlyMap<string, MirroredTopicFacts>;
}

/** The fields of a finding that say what it is about. */
export type FindingPlace = Omit<Finding, 'kind' | 'message'>;

/** By error code, all rights that a comparison needs on that kind of resource. */
const neededRights: ReadonlyMap<number, string> = new Map([
  [errorCode.TOPIC_AUTHORIZATION_FAILED, 'Read and DescribeConfigs on the topic'],
  [errorCode.GROUP_AUTHORIZATION_FAILED, 'Describe on the group'],
  [errorCode.CLUSTER_AUTHORIZATION_FAILED, 'Describe and DescribeConfigs on the cluster'],
]);

/** One side could not be read. The message names the side and the reason. */
export class SideError extends Error {
  override readonly name = 'SideError';
}

/** Converts an operating error of the client to a SideError. Returns other errors unchanged. */
export function sideError(side: SideName, error: unknown): unknown {
  if (error instanceof UnsupportedApiError)
    return new SideError(`${side} lacks the API ${error.api}, so its brokers are probably too old`);
  if (error instanceof ApiError && neededRights.has(error.code))
    return new SideError(
      `the user of ${side} lacks a right: ${error.message}; it needs ${neededRights.get(error.code)}`,
    );
  if (error instanceof KafkaClientError || error instanceof ProtocolError)
    return new SideError(`${side} could not be read: ${error.message}`);
  return error;
}

/** Rejects with SideError instead of an error of the client. */
export async function onSide<T>(side: SideName, read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    throw sideError(side, error);
  }
}

/** Runs `work`. After a SideError, it reports `place` as not compared, and returns undefined. */
export async function orUnchecked<T>(
  findings: Findings,
  place: FindingPlace,
  work: () => Promise<T>,
): Promise<T | undefined> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof SideError)) throw error;
    findings.add({ ...place, kind: 'unchecked', message: error.message });
    return undefined;
  }
}

/**
 * Reads NEW, and then OLD. In this order, a copy that follows a busy OLD never seems to be ahead of it. Returns undefined if a side
 * failed; each failure is then a finding.
 */
export async function readBoth<T extends object>(
  { clusters, findings }: Comparison,
  place: FindingPlace,
  read: (cluster: Cluster, side: SideName) => Promise<T>,
): Promise<BothSides<T> | undefined> {
  const readOne = (side: SideName): Promise<T | undefined> =>
    orUnchecked(findings, place, () => onSide(side, () => read(clusters[side], side)));
  const inNew = await readOne('NEW');
  const inOld = await readOne('OLD');
  return inOld === undefined || inNew === undefined ? undefined : { OLD: inOld, NEW: inNew };
}

/** The keys of both sides, each once. */
export const keysOfBoth = <K>(maps: BothSides<ReadonlyMap<K, unknown>>): Set<K> =>
  new Set([...maps.OLD.keys(), ...maps.NEW.keys()]);

export const onlyIn = (side: SideName): string => `only ${side} has it`;
