/** Row 49: the cost of 10,000 access rules for the smallest Produce request. Each side has one broker with rules and one without. */
import { rule, withAuthorizer } from '../../test/access/rules.ts';
import { ownClient } from '../../test/env/own-client.ts';
import { createAcls } from '../../client/acls.ts';
import type { Broker } from '../broker.ts';
import type { Experiment, Size } from '../experiment.ts';
import { produceLoad } from '../load-tools.ts';
import { OwnBrokers } from '../own-brokers.ts';

const ruleCount = 10_000;
/** A new Kafka broker may need more than the request timeout for all rules at once. */
const rulesPerRequest = 500;

/** The load tool is anonymous. Its topics have a rule. The cluster has none, so it stays open for the benchmark and for Kafka's own nodes. */
async function addRules(broker: Broker): Promise<void> {
  const rules = Array.from({ length: ruleCount - 1 }, (_, at) =>
    rule('Topic', {
      principal: `User:app-${at % 500}`,
      resourceName: `bench-${at}-`,
      patternType: at % 2 === 0 ? 'literal' : 'prefixed',
    }),
  );
  const own = rule('Topic', {
    principal: 'User:ANONYMOUS',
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

async function requestsPerSecond(broker: Broker, { seconds, bytesMax }: Size): Promise<number> {
  const topic = await broker.createTopic({ partitions: 1, regime: 'page cache' });
  const figures = await produceLoad(broker.port, {
    topic,
    recordBytes: 100,
    depth: 64,
    seconds,
    maxBytes: bytesMax,
  });
  await broker.deleteTopic(topic);
  return figures.requestsPerSecond;
}

function experiment(): Experiment {
  const open = new OwnBrokers(async (side) => ({ broker: await side.fresh(), prepared: undefined }));
  const guarded = new OwnBrokers(async (side) => {
    const broker = await side.fresh({
      settings: { ...withAuthorizer, 'allow.everyone.if.no.acl.found': 'true' },
    });
    await addRules(broker);
    return { broker, prepared: undefined };
  });
  return {
    name: 'access rules',
    how: '100 B, depth 64, 1 connection, acks=1. One broker has 10,000 rules, half of them prefixes; the other has no authorizer',
    regime: 'page cache',
    usesSharedBrokers: false,
    measures: [
      {
        key: 'guardedProduce',
        row: 49,
        unit: 'requests/s',
        metric: 'unbatched produce with 10,000 access rules',
      },
      {
        key: 'guardedProduceTime',
        row: 49,
        unit: '%',
        metric: 'time of such a request, compared with no authorizer',
        target: { ratio: 'at most', value: 1.05, absoluteAtMost: 105 },
      },
    ],
    run: async (side, size) => {
      const without = await requestsPerSecond((await open.of(side, size.share)).broker, size);
      const guardedProduce = await requestsPerSecond((await guarded.of(side, size.share)).broker, size);
      return { figures: { guardedProduce, guardedProduceTime: (100 * without) / guardedProduce } };
    },
    finish: async () => {
      await open.remove();
      await guarded.remove();
    },
  };
}

export const accessRules: readonly Experiment[] = [experiment()];
