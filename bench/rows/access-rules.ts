/** Row 49: the cost of SASL and of 10,000 access rules for the smallest Produce request. Each side has one broker with both, and an open one. */
import { rule, withAuthorizer } from '../../test/support/access-rules.ts';
import { ownClient } from '../../test/support/own-client.ts';
import { reservePort } from '../../test/support/reserved-port.ts';
import { jaasLine } from '../../common/peer/sasl/jaas.ts';
import { createAcls } from '../../client/admin/acls.ts';
import type { Broker } from '../broker.ts';
import type { Experiment, Size } from '../experiment.ts';
import { produceLoad } from '../load-tools.ts';
import { OwnBrokers } from '../own-brokers.ts';
import { spreadOf } from '../statistics.ts';

const ruleCount = 10_000;
/** A new Kafka broker may need more than the request timeout for all rules at once. */
const rulesPerRequest = 500;

const login = 'bench';
/** The two brokers take turns this often in a run, so that both meet the same load of the machine. */
const turns = 10;

/** The topics of the load tool have a rule. The cluster has none, so it stays open for the benchmark and for Kafka's own nodes. */
async function addRules(broker: Broker): Promise<void> {
  const rules = Array.from({ length: ruleCount - 1 }, (_, at) =>
    rule('Topic', {
      principal: `User:app-${at % 500}`,
      resourceName: `bench-${at}-`,
      patternType: at % 2 === 0 ? 'literal' : 'prefixed',
    }),
  );
  const own = rule('Topic', {
    principal: 'User:*',
    resourceName: 'bench-',
    patternType: 'prefixed',
    host: '127.0.0.0/8',
  });
  const client = ownClient(broker.peer.bootstrap);
  rules.unshift(own);
  try {
    while (rules.length > 0) await createAcls(client, rules.splice(0, rulesPerRequest));
  } finally {
    client.close();
  }
}

/** Returns the median of the requests per second on the guarded broker, and the median of its time as a percentage of the open one's. */
async function compare(
  open: Broker,
  { broker: guarded, prepared: saslPort }: { broker: Broker; prepared: number },
  { seconds, bytesMax }: Size,
): Promise<Record<'guardedProduce' | 'guardedProduceTime', number>> {
  const shape = { partitions: 1, regime: 'page cache' } as const;
  const openTopic = await open.createTopic(shape);
  const guardedTopic = await guarded.createTopic(shape);
  const load = { recordBytes: 100, depth: 64, seconds: seconds / turns, maxBytes: bytesMax / turns };
  const rates: number[] = [];
  const times: number[] = [];
  for (let turn = 0; turn < turns; turn++) {
    const without = await produceLoad(open.port, { ...load, topic: openTopic });
    const { requestsPerSecond } = await produceLoad(saslPort, { ...load, topic: guardedTopic, login });
    rates.push(requestsPerSecond);
    times.push((100 * without.requestsPerSecond) / requestsPerSecond);
  }
  await open.deleteTopic(openTopic);
  await guarded.deleteTopic(guardedTopic);
  return { guardedProduce: spreadOf(rates).median, guardedProduceTime: spreadOf(times).median };
}

function experiment(): Experiment {
  const open = new OwnBrokers(async (side) => ({ broker: await side.fresh(), prepared: undefined }));
  const guarded = new OwnBrokers(async (side) => {
    const saslPort = await reservePort();
    const broker = await side.fresh({
      secondListener: `127.0.0.1:${saslPort}`,
      settings: {
        ...withAuthorizer,
        'allow.everyone.if.no.acl.found': 'true',
        'listener.security.protocol.map':
          'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT2:SASL_PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN',
        'listener.name.plaintext2.plain.sasl.jaas.config': jaasLine('PLAIN', { [`user_${login}`]: login }),
      },
    });
    await addRules(broker);
    return { broker, prepared: saslPort };
  });
  return {
    name: 'access rules',
    how: '100 B, depth 64, 1 connection, acks=1. One broker has a SASL listener and 10,000 rules, half of them prefixes; the other has neither. They take ten turns in a run',
    regime: 'page cache',
    usesSharedBrokers: false,
    keepsOwnBrokers: true,
    measures: [
      {
        key: 'guardedProduce',
        row: 49,
        unit: 'requests/s',
        metric: 'unbatched produce with SASL and 10,000 access rules',
      },
      {
        key: 'guardedProduceTime',
        row: 49,
        unit: '%',
        metric: 'time of such a request, compared with an open broker',
        target: { ratio: 'at most', value: 1.05, absoluteAtMost: 105 },
        limit: 'The noise between runs is larger than the target of 5 %.',
      },
    ],
    run: async (side, size) => {
      const { broker } = await open.of(side, size.share);
      return { figures: await compare(broker, await guarded.of(side, size.share), size) };
    },
    finish: async () => {
      await open.remove();
      await guarded.remove();
    },
  };
}

export const accessRules: readonly Experiment[] = [experiment()];
