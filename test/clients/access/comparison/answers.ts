/**
 * Sends all probes under all rule sets. `make golden` runs this file, and stores the answers of Apache Kafka. A line has these columns:
 *
 *   request and version | type of resource, permission, patterns | outcome: operations of the rule | outcome: operations ...
 *
 * The outcome `-` means that nothing was denied or shown.
 */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { jaasLine } from '../../../../common/peer/sasl/jaas.ts';
import { type Acl, aclText } from '../../../../common/protocol/acl.ts';
import type { Api } from '../../../../common/protocol/schema.ts';
import { createAcls, deleteAcls, describeAcls } from '../../../../client/admin/acls.ts';
import { startCaudal } from '../../../support/caudal.ts';
import { startKafka } from '../../../support/programs/kafka-peer.ts';
import type { Peer, PeerName } from '../../../support/peer.ts';
import { reservePort } from '../../../support/reserved-port.ts';
import { RawProducer } from '../../../support/wire/raw-producer.ts';
import { eventually } from '../../../support/brokers/peer-fixture.ts';
import type { WireClient } from '../../../support/wire/client.ts';
import { errorsIn, fieldsOf, withAuthorizer } from '../../../support/access-rules.ts';
import { loggedIn, outcomeOf, password, send } from './prober.ts';
import { brokerProbes, controllerProbes, names, type Probe, type Shop } from './probes.ts';
import { type RuleSet, ruleSets, user } from './rule-sets.ts';

export const kafkaAnswersFile: URL = new URL('kafka-answers.txt', import.meta.url);

const jaas = jaasLine('PLAIN', {
  username: 'admin',
  password,
  user_admin: password,
  [`user_${user}`]: password,
});

const settings = {
  ...withAuthorizer,
  'super.users': 'User:admin',
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  'inter.broker.listener.name': 'PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': jaas,
  'listener.name.controller.plain.sasl.jaas.config': jaas,
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'group.consumer.max.session.timeout.ms': '900000',
  'group.consumer.session.timeout.ms': '900000',
  'group.share.max.session.timeout.ms': '900000',
  'group.share.session.timeout.ms': '900000',
  'share.coordinator.state.topic.num.partitions': '1',
};

async function startNode(name: PeerName): Promise<{ peer: Peer; controller: string }> {
  if (name === 'kafka') {
    const peer = await startKafka({ settings });
    return { peer, controller: peer.controller };
  }
  const controller = `127.0.0.1:${await reservePort()}`;
  const args = ['--node-id', '1', '--controller', controller, '--peers', controller];
  return { peer: await startCaudal({ settings, args }), controller };
}

export async function answersOf(name: PeerName): Promise<string[]> {
  const { peer, controller } = await startNode(name);
  try {
    return await probeAll(peer.bootstrap, controller);
  } finally {
    await peer.remove();
  }
}

/** Creates the resources of `names`. Returns the id of the topic. */
async function furnish(admin: WireClient): Promise<string> {
  const topicId = await admin.createTopic(names.topic);
  await admin.createTopic(names.foreign);
  await admin.mustCommit(names.group, names.topic, [0]);
  const join = { memberId: 'member', subscribedTopicNames: [names.topic] };
  for (const [api, fields] of [
    [
      'ConsumerGroupHeartbeat',
      { groupId: names.liveGroup, rebalanceTimeoutMs: 900_000, topicPartitions: [] },
    ],
    ['ShareGroupHeartbeat', { groupId: names.shareGroup }],
  ] as const)
    await eventually(
      () => send(admin, api, 1, { ...join, ...fields }),
      ({ response }) => fieldsOf(response).some(([, value]) => value === topicId),
    );
  const topics = [{ topicName: names.foreign, partitions: [{ partitionIndex: 0 }] }];
  const reset = await send(admin, 'AlterShareGroupOffsets', 0, { groupId: names.idleShareGroup, topics });
  assert.deepEqual(errorsIn(reset.response), []);
  const producer = new RawProducer(admin, names.transaction);
  await producer.findCoordinator();
  assert.deepEqual(await producer.add(await producer.init({ timeoutMs: 900_000 }), { [names.topic]: [0] }), [
    'NONE',
  ]);
  return topicId;
}

async function replaceRules({ connection }: WireClient, rules: readonly Acl[]): Promise<void> {
  const admin = {
    askAdmin: <Request, Response>(api: Api<Request, Response>, request: Request) =>
      connection.request(api, 3, request),
  };
  const textOf = (acls: readonly Acl[]): string => [...new Set(acls.map(aclText))].sort().join('\n');
  await deleteAcls(admin, [{}]);
  await createAcls(admin, rules);
  await eventually(
    () => describeAcls(admin),
    (acls) => textOf(acls) === textOf(rules),
  );
}

interface Answer {
  readonly probe: string;
  readonly set: RuleSet;
  readonly outcome: string;
}

async function probeAll(bootstrap: string, controller: string): Promise<string[]> {
  const [admin, atBroker, atController] = await Promise.all([
    loggedIn(bootstrap, 'admin'),
    loggedIn(bootstrap, user),
    loggedIn(controller, user),
  ]);
  const topicId = await furnish(admin);
  const answers: Answer[] = [];
  const doomed: ({ name: string; topicId: string } | undefined)[] = [];
  for (const [at, set] of ruleSets.entries()) {
    for (const [place, name] of [`shop-a${at}`, `shop-b${at}`].entries())
      doomed[place] ??= { name, topicId: await admin.createTopic(name) };
    const shop: Shop = { topicId, doomed: [doomed[0]!, doomed[1]!], fresh: `shop-c${at}` };
    await replaceRules(admin, set.rules(shop));
    const ask = (client: WireClient, prefix: string, probes: readonly Probe[]): Promise<Answer>[] =>
      probes.flatMap(([title, versions, fields]) =>
        versions.map(async (version) => {
          const exchange = await send(client, title.split(',')[0]!, version, fields);
          const place = ['DeleteTopics', 'DeleteTopics, by id'].indexOf(title);
          if (place >= 0 && errorsIn(exchange.response).length === 0) doomed[place] = undefined;
          return {
            probe: `${prefix}${title} v${version}`,
            set,
            outcome: outcomeOf(exchange, place === 1 ? shop.doomed[1].name : '\0'),
          };
        }),
      );
    answers.push(
      ...(await Promise.all([
        ...ask(atBroker, '', brokerProbes(shop)),
        ...ask(atController, 'controller: ', controllerProbes),
      ])),
    );
  }
  await Promise.all([admin, atBroker, atController].map((client) => client.close()));
  return tableOf(answers);
}

/** The most frequent outcome of a row comes last, without its cells. */
function cellsOf(answers: readonly Answer[]): string {
  const groups = [...Map.groupBy(answers, ({ outcome }) => outcome)].sort(
    ([, one], [, other]) => one.length - other.length,
  );
  const cells = groups.map(([outcome, same], at) =>
    at < groups.length - 1
      ? `${outcome}: ${same.map(({ set }) => set.cell).join(' ')}`
      : `${outcome}: ${at === 0 ? 'each' : 'others'}`,
  );
  return cells.join(' | ');
}

function tableOf(answers: readonly Answer[]): string[] {
  return [...Map.groupBy(answers, ({ probe }) => probe)].flatMap(([probe, ofProbe]) => {
    const rows = [...Map.groupBy(ofProbe, ({ set }) => set.row)].flatMap(([row, ofRow]) => {
      const variants = Map.groupBy(ofRow, ({ set }) => set.variant);
      const merged = Map.groupBy(variants.keys(), (variant) => cellsOf(variants.get(variant)!));
      return [...merged].map(([cells, same]) => ({
        title: merged.size === 1 ? row : `${row} ${same.join('/')}`,
        cells,
      }));
    });
    return [...Map.groupBy(rows, ({ cells }) => cells)].map(
      ([cells, same]) => `${probe} | ${same.map(({ title }) => title).join(', ')} | ${cells}`,
    );
  });
}

if (import.meta.main) await writeFile(kafkaAnswersFile, `${(await answersOf('kafka')).join('\n')}\n`);
