/** Runs whole brokers on simulated machines. */
// A simulation does not wait for files, so the code that a broker loads late, such as for share state, must be there before.
import '../../../broker/features/share-groups/state/share-coordinator.ts';
import '../../../broker/features/share-groups/state/state-router.ts';
import '../../../broker/server/api/groups/offset-relay.ts';
import '../../../broker/features/share-groups/routes/leader/share-requests.ts';
import '../../../broker/features/backups/points/restore-points.ts';
import '../../../broker/features/backups/restore/node-restore.ts';
import '../../../broker/features/bucket/owner/skip-at-election.ts';
import '../../../broker/features/tiering/tiered-storage.ts';
import '../../../broker/features/telemetry/client-telemetry.ts';
import '../../../broker/host/controller/single-balance.ts';
import '../../../broker/host/replication/repair/range-repairs.ts';
import '../../../broker/host/replication/repair/unopened-repairs.ts';
import '../../../broker/host/stray-upkeep.ts';
import '../../../broker/host/replication/read-back/read-back.ts';
import '../../../broker/log/scrub/scrubber.ts';
import { Broker } from '../../../broker/broker.ts';
import type { BrokerOptions } from '../../../broker/parts/context.ts';
import { loadConfig } from '../../../broker/config.ts';
import type { BrokerPorts } from '../../../broker/ports.ts';
import { noTraffic } from '../../../broker/server/traffic.ts';
import { StopCheck } from './stop-check.ts';

/** Port on which simulated brokers listen. */
export const brokerPort = 9092;

/** The setting that gives a simulated broker the default of the product. */
export const withOffsetGaps = 'caudal.log.offset.gap=-1';

/** A simulated machine, or its address with other ports. */
interface BrokerMachine {
  readonly address: string;
  readonly ports: BrokerPorts;
}

interface SimBrokerOptions
  extends Partial<Pick<BrokerOptions, 'onWait' | 'ending' | 'clusterId' | 'hasExisted' | 'traffic'>> {
  /** Each as `name=value`. */
  readonly settings?: readonly string[];
  /** Called on a fatal error of the broker. Without it, the test fails. */
  readonly onFatal?: (error: Error) => void;
  /** Gets the broker before it joins its cluster. */
  readonly onOpened?: (broker: Broker) => void;
}

function throwIt(error: Error): void {
  queueMicrotask(() => {
    throw error;
  });
}

/** Starts a broker as the process of the machine. Resolves when the broker is ready. */
export function startBroker(
  machine: BrokerMachine,
  { settings = [], onFatal = throwIt, onOpened, ...rest }: SimBrokerOptions = {},
): Promise<Broker> {
  const { ports } = machine;
  const flags = [
    'log.dirs=/data',
    `listeners=PLAINTEXT://${machine.address}:${brokerPort}`,
    'admin.listener=',
    // Most scenarios follow each offset through a loss, and test the rules that must hold without a gap too. `withOffsetGaps` overrides this.
    'caudal.log.offset.gap=0',
    ...(ports.bucket === undefined ? [] : ['caudal.remote.url=s3://simulated']),
    ...settings,
  ];
  const check = new StopCheck(ports);
  const options = {
    ports: { ...ports, timers: check },
    loaded: loadConfig({ flags, environment: {}, file: undefined }),
    clusterId: undefined,
    traffic: noTraffic,
    onFatal,
    ...rest,
  };
  return Broker.start(options, (broker) => {
    check.watch(broker);
    onOpened?.(broker);
  });
}
