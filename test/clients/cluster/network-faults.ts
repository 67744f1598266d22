/**
 * Faults of the network of a broker: its packets are lost without notice, or late. Clients get no reset, only silence. When `cause`
 * resolves, the network is whole again.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { encodeProduceBatch } from '../../../client/batch-encoder.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { ApiError } from '../../../client/errors.ts';
import { type OutgoingBatch, sendProduce } from '../../../client/produce-request.ts';
import type { TopicRoute } from '../../../client/route.ts';
import { clusterAt } from '../../support/history/chaos-cluster.ts';
import { headersOf, valueOf } from '../../support/history/record-content.ts';
import type { BrokerNetwork, Cut } from '../../support/broker-network.ts';
import { ownClient } from '../../support/own-client.ts';
import { longWaitMs, patienceMs } from '../../support/patience.ts';
import { mustHold } from '../../support/violation.ts';
import { type ClusterLoad, topic } from './load.ts';
import type { Fault } from './process-faults.ts';

/** Much shorter than `broker.session.timeout.ms`. */
const delayMs = 200;
/**
 * Maximum time without writes after a cut. The others lead after 5 seconds, and a client may wait 10 seconds for a response of the old
 * leader. Without a session, everybody would wait for the timeout of TCP, which is 15 minutes.
 */
const silenceMsMax = longWaitMs;
const oldWriter = 'old-leader';

interface CutFault {
  readonly what: string;
  readonly victim: (load: ClusterLoad) => Promise<number>;
  readonly cut: Cut;
}

const cuts: readonly CutFault[] = [
  {
    what: 'the leader of the metadata quorum loses the other brokers, but not its clients',
    victim: (load) => load.quorumLeader(),
    cut: { packets: 'all', peers: 'brokers' },
  },
  {
    what: 'a leader loses everyone',
    victim: (load) => load.someLeader(),
    cut: { packets: 'all', peers: 'everyone' },
  },
  {
    what: 'a leader hears the other brokers, but they do not hear it',
    victim: (load) => load.someLeader(),
    cut: { packets: 'sent', peers: 'brokers' },
  },
  {
    what: 'the other brokers hear a leader, but it does not hear them',
    victim: (load) => load.someLeader(),
    cut: { packets: 'received', peers: 'brokers' },
  },
];

/** @param networkOf returns the network, which may not exist yet */
export function networkFaults(networkOf: () => BrokerNetwork): readonly Fault[] {
  const causeCut = async (
    { victim, cut }: CutFault,
    load: ClusterLoad,
    context: TestContext,
  ): Promise<void> => {
    const network = networkOf();
    const id = await victim(load);
    const others = clientOfOthers(load, id);
    const old = await OldLeader.connect(load, id);
    try {
      const began = performance.now();
      const seconds = (): string => ((performance.now() - began) / 1000).toFixed(1);
      await network.cut(id, cut);
      const answers = cut.peers === 'brokers' ? old.write() : [];
      await load.untilPartitions(({ leader }) => leader >= 0 && leader !== id, others);
      const elected = seconds();
      await load.untilAllProgress(cut.peers === 'everyone' ? load.writers : load.independentWriters);
      context.diagnostic(
        `broker ${id} cut off: others lead after ${elected} s, clients write after ${seconds()} s`,
      );
      assert.ok(performance.now() - began < silenceMsMax, `no writes for ${seconds()} s`);
      for (const answer of await answers) {
        await mustHold('a leader without followers has acknowledged a record', () =>
          assert.notEqual(answer, 'NONE'),
        );
        assert.equal(answer, 'NOT_LEADER_OR_FOLLOWER', 'the client looks for the new leader');
      }
    } finally {
      await network.heal();
      old.close();
      others.close();
    }
  };
  return [
    ...cuts.map((fault) => ({
      what: fault.what,
      cause: (load: ClusterLoad, context: TestContext) => causeCut(fault, load, context),
    })),
    {
      what: `the packets of a leader arrive ${delayMs} ms late`,
      cause: async (load) => {
        const network = networkOf();
        const id = await load.someLeader();
        const client = clusterAt(load.cluster.broker(id).bootstrap);
        await network.delay(id, delayMs);
        try {
          const began = performance.now();
          await client.metadata([]);
          assert.ok(performance.now() - began >= delayMs, 'the network is slow');
          await load.untilAllProgress();
        } finally {
          await network.heal();
          client.close();
        }
      },
    },
  ];
}

/** A client that knows only the other brokers. */
function clientOfOthers({ cluster }: ClusterLoad, id: number): Cluster {
  const others = [...cluster.brokers].filter(([other]) => other !== id);
  return clusterAt(others.map(([, { bootstrap }]) => bootstrap).join(), patienceMs);
}

/** A client that still writes to a leader after it was cut off, because it does not know the new leaders. */
class OldLeader {
  readonly #client: Cluster;
  readonly #id: number;
  readonly #route: TopicRoute;
  readonly #batches: readonly OutgoingBatch[];

  private constructor(client: Cluster, id: number, route: TopicRoute, batches: readonly OutgoingBatch[]) {
    this.#client = client;
    this.#id = id;
    this.#route = route;
    this.#batches = batches;
  }

  static async connect({ cluster, baseTimestamp }: ClusterLoad, id: number): Promise<OldLeader> {
    const client = ownClient(cluster.broker(id).bootstrap, { requestTimeoutMs: patienceMs });
    const route = await client.route(topic);
    const own = route.partitions.filter(({ leaderId }) => leaderId === id);
    // A follower may have got a record before it became the leader. So each fault writes other records.
    const first = Date.now() - baseTimestamp;
    const batches = await Promise.all(
      own.map(({ partition }) => batchFor(partition, first + partition, baseTimestamp)),
    );
    return new OldLeader(client, id, route, batches);
  }

  /** Writes a record with acks=all to each partition that it led. Returns the names of the error codes. */
  async write(): Promise<readonly string[]> {
    const target = { leaderId: this.#id, route: this.#route, acks: -1 } as const;
    const outcomes = await sendProduce(this.#client, target, this.#batches);
    return outcomes.map(({ error }) =>
      error === undefined || error instanceof ApiError ? errorName(error?.code ?? 0) : error.message,
    );
  }

  close(): void {
    this.#client.close();
  }
}

async function batchFor(partition: number, sequence: number, baseTimestamp: number): Promise<OutgoingBatch> {
  const record = {
    key: Buffer.from(`${oldWriter}/${sequence}`),
    value: valueOf(oldWriter, sequence),
    headers: headersOf(sequence).map(([key, value]) => ({ key, value: Buffer.from(value) })),
    timestamp: baseTimestamp + sequence,
  };
  const codecs = { crc32c: nodeCrc32c, compression: undefined };
  const bytes = await encodeProduceBatch([record], { codec: 'none', producer: undefined }, codecs);
  return { partition, bytes, recordsCount: 1 };
}
