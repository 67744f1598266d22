/** Brokers and Java clients that the tests of one file share. */
import { after, before } from 'node:test';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { ShareDriver } from './share-driver.ts';

/** Settings that both Caudal and Apache Kafka know. Members get their assignments soon, and locks may be short. */
export const quickSettings: Readonly<Record<string, string>> = {
  'group.share.heartbeat.interval.ms': '500',
  'group.share.min.heartbeat.interval.ms': '500',
  'group.share.min.record.lock.duration.ms': '1000',
  'offsets.topic.num.partitions': '3',
  'share.coordinator.state.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '1',
};

interface Brokers {
  readonly bootstrap: string;
  readonly brokers: ReadonlyMap<number, CaudalPeer>;
  remove(): Promise<void>;
}

export interface Fixture<Kind extends Brokers = Brokers> {
  readonly cluster: Kind;
  /** The ids of all brokers. */
  readonly ids: readonly number[];
  readonly java: ShareDriver;
}

export async function oneBroker(): Promise<Brokers> {
  const broker = await startCaudal({ settings: quickSettings });
  return { bootstrap: broker.bootstrap, brokers: new Map([[1, broker]]), remove: () => broker.remove() };
}

export const threeBrokers = (): Promise<CaudalCluster> =>
  CaudalCluster.start(3, { ...quickSettings, 'min.insync.replicas': '2' });

/** Starts the brokers before the tests of the present suite, and removes them afterwards. */
export function fixtureOf<Kind extends Brokers>(start: () => Promise<Kind>): () => Fixture<Kind> {
  let cluster: Kind | undefined;
  let java: ShareDriver | undefined;
  before(async () => {
    cluster = await start();
    java = await ShareDriver.start(cluster.bootstrap);
  });
  after(async () => {
    await java?.close();
    await cluster?.remove();
  });
  return () => ({ cluster: cluster!, ids: [...cluster!.brokers.keys()], java: java! });
}

export const numbersBelow = (end: number): number[] => Array.from({ length: end }, (_, number) => number);
