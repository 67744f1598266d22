/**
 * A client without rights sends random requests of each API and version, to the listeners of a broker and of its controller. They refer
 * to existing topics and groups. Nothing changes, and no name is revealed. New APIs are included automatically.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Broker } from '../../../broker/broker.ts';
import { Prng } from '../../../common/base/prng.ts';
import { PeerError } from '../../../common/peer/peer-connection.ts';
import type { LogFields } from '../../../common/port/logger.ts';
import { apiVersionsApi, apiVersionsRequest } from '../../../common/protocol/generated/api-versions.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import type { Fields } from '../../support/messages/catalog.ts';
import { randomMessage } from '../../support/messages/random-message.ts';
import { plant } from '../../support/messages/seed-requests.ts';
import { ownClientSoftware, servedKinds } from '../../support/messages/served-kinds.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { askBroker } from '../world/sim-request.ts';
import { SimWorld } from '../world/sim-world.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { withLog } from './logged-machine.ts';
import { errorsIn, fieldsOf, flagsOf, withAuthorizer } from '../../support/access-rules.ts';

const address = '10.0.0.1';
const node = [
  'node.id=1',
  `listeners=PLAINTEXT://${address}:9092,CONTROLLER://${address}:9093`,
  'controller.listener.names=CONTROLLER',
  `controller.quorum.bootstrap.servers=${address}:9093`,
  'offsets.topic.num.partitions=1',
];
const secret = 'secret';
const requestsPerVersion = 6;

/** APIs that need no right, or that only leave out what the client may not know. */
const neverDenied = {
  9092: [
    'ApiVersions',
    'CreateDelegationToken',
    'DescribeCluster',
    'DescribeDelegationToken',
    'DescribeDeletedTopics',
    'DescribeLogin',
    'ExpireDelegationToken',
    'GetTelemetrySubscriptions',
    'ListGroups',
    'ListTransactions',
    'PushTelemetry',
    'RenewDelegationToken',
    'SaslAuthenticate',
    'SaslHandshake',
  ],
  9093: ['ApiVersions', 'SaslAuthenticate', 'SaslHandshake'],
};

const stateOf = ({ metadata, replicas }: Broker): unknown => ({
  metadataOffset: metadata.image().lastContainedOffset,
  logs: [...replicas.visibleTopics()].map((topic) =>
    topic.replicas.map((one) => [one?.stored.log.logStartOffset, one?.stored.log.logEndOffset]),
  ),
});

const hasSecret = (message: unknown): boolean =>
  fieldsOf(message).some(([, value]) => typeof value === 'string' && value.includes(secret));

for (const port of [9092, 9093] as const)
  test(`no request of a client without rights to port ${port} has an effect or reveals a name`, async () => {
    const world = new SimWorld(1);
    const machine = world.machine(address);
    const outside = world.machine('10.0.0.9');
    const lines: LogFields[] = [];
    const { broker, apiKeys } = await world.run(async () => {
      const before = await startBroker(machine, { settings: node });
      const client = new SimClient(outside, machine);
      await client.produce(secret, ['one', 'two']);
      await commitOffsets(client.cluster, secret, [{ topic: secret, partition: 0, offset: 1 }]);
      client.cluster.close();
      await before.stop();
      const guarded = await startBroker(withLog(machine, lines), {
        settings: [...node, ...flagsOf(withAuthorizer)],
      });
      await world.sleep(5_000);
      const request = apiVersionsRequest(ownClientSoftware);
      return {
        broker: guarded,
        ...(await askBroker(outside.ports, address, { api: apiVersionsApi, version: 3, request, port })),
      };
    });
    const kinds = await servedKinds(apiKeys);
    const places = {
      topics: [secret, 'missing'],
      topicIds: [broker.metadata.image().topics.visibleByName.get(secret)!.id],
      batches: [batchOf([record('forged')])],
    };
    const state = stateOf(broker);
    const random = new Prng(1);
    const denied = new Set<string>();
    await world.run(async () => {
      for (const { api, entry, version } of kinds)
        for (let sent = 0; sent < requestsPerVersion; sent++) {
          const request: Fields = randomMessage(entry, version, random);
          plant(request, entry.message.fields, { random, places, version });
          if ('groupId' in request && request['groupId'] !== '') request['groupId'] = secret;
          if (request['validateOnly'] === true) request['validateOnly'] = false;
          if ('allowAutoTopicCreation' in request) request['allowAutoTopicCreation'] = true;
          const response = await askBroker(outside.ports, address, {
            api,
            version,
            request,
            port,
            timeoutMs: 200,
          }).catch((error: unknown) => {
            if (!(error instanceof PeerError) || request['acks'] !== 0) throw error;
          });
          if (errorsIn(response).some((name) => name.endsWith('AUTHORIZATION_FAILED'))) denied.add(api.name);
          assert.ok(hasSecret(request) || !hasSecret(response), `${api.name} ${version} reveals a name`);
          assert.deepEqual(stateOf(broker), state, `${api.name} ${version} has an effect`);
        }
    });
    const served = new Set(kinds.map(({ api }) => api.name));
    assert.deepEqual(served.difference(denied), served.intersection(new Set(neverDenied[port])));
    assert.deepEqual(
      lines.filter(({ level, audit }) => level === 'error' || audit === 'changed'),
      [],
    );
  });
