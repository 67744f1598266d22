// The connections to a source cluster, against a scripted broker: allowed requests, the pinned id, and the causes of errors.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ApiError, PartitionError } from '../../../../client/errors.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { allApis } from '../../../../common/protocol/generated/all.ts';
import { deleteTopicsApi, deleteTopicsRequest } from '../../../../common/protocol/generated/delete-topics.ts';
import { metadataResponse } from '../../../../common/protocol/generated/metadata.ts';
import {
  produceApi,
  produceRequest,
  produceResponse,
} from '../../../../common/protocol/generated/produce.ts';
import { saslAuthenticateResponse } from '../../../../common/protocol/generated/sasl-authenticate.ts';
import { saslHandshakeResponse } from '../../../../common/protocol/generated/sasl-handshake.ts';
import { passwordLogin, type Settings } from '../../../../test/support/sasl.ts';
import {
  answer,
  type Script,
  scriptedPorts,
  versionsAnswer,
} from '../../../../test/support/scripted-broker.ts';
import { effectiveBrokerConfig, noConfigLayers } from '../../../core/config/effective-config.ts';
import { emptyImage } from '../../../core/metadata/image.ts';
import { type MirrorImage, sourceClusterIdNote } from '../../../core/metadata/feature-records/mirrors.ts';
import type { BrokerPorts } from '../../../ports.ts';
import { MirrorSources } from './mirror-sources.ts';
import { sourceProblem } from './source-problem.ts';

const mirrorWith = (settings: Settings = {}): MirrorImage => ({
  name: 'old',
  settings: new Map(Object.entries({ 'bootstrap.servers': 'source:1', ...settings })),
  notes: new Map([[sourceClusterIdNote, 'pinned']]),
});

/** The broker at port 1 belongs to the pinned cluster. It says that broker 2 is at port 2, where another cluster answers. */
const usualBroker: Script = ({ api, port }) => {
  if (api.name === 'ApiVersions') return versionsAnswer(allApis);
  if (api.name === 'Produce') return answer(produceResponse({}));
  const brokers = [{ nodeId: 2, host: 'source', port: 2, rack: null }];
  return answer(metadataResponse({ clusterId: port === 1 ? 'pinned' : 'other', brokers }));
};

const sourcesOf = (script: Script): MirrorSources =>
  new MirrorSources({
    ports: scriptedPorts(script) as BrokerPorts,
    clusterId: 'own',
    brokerId: 1,
    image: () => emptyImage,
    config: () => effectiveBrokerConfig(noConfigLayers),
  });

test('only the connections of forwarded writes send Produce, and none changes anything else', async () => {
  for (const purpose of ['sync', 'copy', 'groups', 'forward'] as const) {
    const cluster = await sourcesOf(usualBroker).open(mirrorWith(), purpose);
    const connection = await cluster.any();
    const write = connection.request(produceApi, produceRequest({}));
    if (purpose === 'forward') await write;
    else await assert.rejects(write, /a mirror does not send Produce/);
    await assert.rejects(
      connection.request(deleteTopicsApi, deleteTopicsRequest({})),
      /a mirror does not send DeleteTopics/,
    );
    await assert.rejects(
      cluster.metadata(['orders'], { allowAutoTopicCreation: true }),
      /a mirror creates no topic/,
    );
    cluster.close();
  }
});

test('the connection to each broker checks the pinned cluster id', async () => {
  const cluster = await sourcesOf(usualBroker).open(mirrorWith(), 'copy');
  const problem = await cluster.node(2).then(() => undefined, sourceProblem);
  cluster.close();
  assert.equal(problem?.cause, 'other-cluster');
  assert.match(
    problem.message,
    /^source:2 belongs to the cluster other, but the source of this mirror is pinned/,
  );
});

test('a password that the source repeats in its refusal is hidden', async () => {
  const sources = sourcesOf((asked) => {
    if (asked.api.name === 'SaslHandshake') return answer(saslHandshakeResponse({ mechanisms: ['PLAIN'] }));
    if (asked.api.name !== 'SaslAuthenticate') return usualBroker(asked);
    const errorMessage = 'no user ada\nwith hunter2';
    return answer(
      saslAuthenticateResponse({ errorCode: errorCode.SASL_AUTHENTICATION_FAILED, errorMessage }),
    );
  });
  const mirror = mirrorWith({
    'security.protocol': 'SASL_PLAINTEXT',
    ...passwordLogin('PLAIN', 'ada', 'hunter2'),
  });
  assert.deepEqual(await sources.probe(mirror), {
    cause: 'login-failed',
    message:
      'The login at the source cluster has failed: cannot log in to source:1 with PLAIN: no user ada with [hidden]',
  });
});

test('error codes become causes with a short text, and a bug is thrown again', () => {
  const causeOf = (code: number): string => sourceProblem(new PartitionError(code, 'orders', 0)).cause;
  assert.equal(causeOf(errorCode.TOPIC_AUTHORIZATION_FAILED), 'not-authorized');
  assert.equal(causeOf(errorCode.UNKNOWN_TOPIC_ID), 'topic-missing');
  assert.equal(causeOf(errorCode.KAFKA_STORAGE_ERROR), 'source-error');
  assert.equal(
    sourceProblem(new ApiError(errorCode.POLICY_VIOLATION, 'orders', 'x'.repeat(30_000))).message.length,
    501,
  );
  assert.throws(() => sourceProblem(new TypeError('a bug')), TypeError);
});

test('the port of a controller gets a hint', async () => {
  const sources = sourcesOf(() => versionsAnswer(allApis.filter(({ name }) => name !== 'Metadata')));
  assert.match(JSON.stringify(await sources.probe(mirrorWith())), /source:1 .* port of a controller/);
});
