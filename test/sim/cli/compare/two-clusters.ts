/** The fixture for tests of the comparison: OLD is one simulated broker, and NEW is a cluster of three. */
import { compareClusters } from '../../../../client/compare/compare.ts';
import type { ComparisonReport } from '../../../../client/compare/report.ts';
import type { ComparisonOptions } from '../../../../client/compare/sides.ts';
import type { Network } from '../../../../common/port/network.ts';
import { seedOfRun } from '../../../support/seed.ts';
import { ClusterOfThree } from '../../world/cluster-of-three.ts';
import { startBroker } from '../../world/sim-broker.ts';
import { SimClient } from '../../world/sim-client.ts';
import { ClusterClient } from '../../../support/wire/cluster-client.ts';

export interface TwoClusters {
  readonly three: ClusterOfThree;
  readonly inOld: ClusterClient;
  readonly inNew: ClusterClient;
  readonly inBoth: (work: (writer: ClusterClient) => Promise<unknown>) => Promise<void>;
  /** Compares all records, unless the options say otherwise. `toNew` may change the network through which NEW is read. */
  readonly compare: (
    options?: Partial<ComparisonOptions>,
    toNew?: (network: Network) => Network,
  ) => Promise<ComparisonReport>;
}

const smallBroker = [
  'offsets.topic.num.partitions=1',
  'offsets.topic.replication.factor=1',
  'transaction.state.log.num.partitions=1',
  'log.cleaner.backoff.ms=1000',
];

export function withTwoClusters(
  story: (fixture: TwoClusters) => Promise<void>,
  settings: readonly string[] = [],
  { newHasBucket = false }: { readonly newHasBucket?: boolean } = {},
): Promise<void> {
  const three = new ClusterOfThree(seedOfRun(1), [...smallBroker, ...settings]);
  const { world } = three;
  if (newHasBucket) world.addBucket();
  return world.run(async () => {
    const oldMachine = world.machine('10.0.1.1');
    oldMachine.hasBucket = false;
    const clientMachine = world.machine('10.0.1.9');
    await Promise.all([
      three.startAll(),
      startBroker(oldMachine, { settings: [...smallBroker, ...settings] }),
    ]);
    const inOld = new ClusterClient(new SimClient(clientMachine, oldMachine).cluster);
    const inNew = new ClusterClient(three.client.cluster);
    const { crc32c, compression } = clientMachine.ports;
    await story({
      three,
      inOld,
      inNew,
      inBoth: async (work) => {
        await work(inOld);
        await work(inNew);
      },
      compare: async (options, toNew = (network) => network) => {
        // All brokers of NEW must know the latest change.
        await world.sleep(1_000);
        const { ports } = clientMachine;
        const clusters = {
          OLD: new SimClient(clientMachine, oldMachine).cluster,
          NEW: new SimClient(clientMachine, three.machines, { ...ports, network: toNew(ports.network) })
            .cluster,
        };
        return compareClusters(clusters, { crc32c, compression, all: true, ...options });
      },
    });
  });
}

/** The result, and then each finding other than a note. */
export const linesOf = ({ result, findings }: ComparisonReport): string[] => [
  result,
  ...findings
    .filter(({ kind }) => kind !== 'note')
    .map(({ kind, subject, message }) => `${kind} ${subject}: ${message}`),
];
