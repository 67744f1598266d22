// Responses to supported and unsupported APIs and versions.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  apiVersionsApi,
  apiVersionsRequest,
  type ApiVersionsRequest,
  type ApiVersionsResponse,
} from '../../common/protocol/generated/api-versions.ts';
import { deleteTopicsApi } from '../../common/protocol/generated/delete-topics.ts';
import { metadataApi, metadataRequest, metadataResponse } from '../../common/protocol/generated/metadata.ts';
import {
  produceApi,
  produceRequest,
  produceRequestTopicData,
  produceResponse,
} from '../../common/protocol/generated/produce.ts';
import type { Api } from '../../common/protocol/schema.ts';
import { Reader } from '../../common/protocol/reader.ts';
import { AssertionError } from '../../common/base/assert.ts';
import {
  correlationIds,
  decodeResponse,
  encodeRequest,
  Endpoint,
  splitFrames,
} from '../../test/support/server/endpoint.ts';
import { apiVersionsRoute, type FeatureSource } from './api/cluster/api-versions.ts';
import { type ProduceHandler, produceRoute } from './api/produce/produce.ts';
import type { RequestGate } from './api/produce/append-gate.ts';
import { route, type AnyRoute } from './route.ts';
import { plainPolicy, producePolicy } from '../../test/support/route-policies.ts';

const features: FeatureSource = {
  supportedFeatures: () => [
    { name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 29 },
    { name: 'group.version', minSupportedVersion: 0, maxSupportedVersion: 1 },
  ],
  finalizedFeatures: () => [{ name: 'metadata.version', versionLevel: 29 }],
  finalizedFeaturesEpoch: () => 42,
};

function setUp(extra: AnyRoute[] = []) {
  const routes = [
    route(produceApi, {
      ...producePolicy,
      overlaps: true,
      handle: () => produceResponse(),
      failure: () => produceResponse(),
    }),
    route(metadataApi, {
      ...plainPolicy,
      minVersion: 1,
      maxVersion: 12,
      handle: () => metadataResponse({ controllerId: 1 }),
      failure: (_request, errorCode) => metadataResponse({ errorCode, controllerId: -1 }),
    }),
    ...extra,
  ];
  const identity = { clusterId: 'here', nodeId: 3 };
  const endpoint = new Endpoint({
    routes: [...routes, apiVersionsRoute({ routes, features, identity })],
  });
  return { endpoint, ...endpoint.connect() };
}

type Fixture = ReturnType<typeof setUp>;

/** Sends one request and returns the bytes of the one answer. */
function ask<Request>(set: Fixture, api: Api<Request, object>, version: number, body: Request): Uint8Array {
  const before = set.stream.bytes().length;
  set.stream.deliver(encodeRequest({ api, version, correlationId: 77, body }));
  const frames = splitFrames(set.stream.bytes().subarray(before));
  assert.equal(frames.length, 1, `one answer; ${JSON.stringify(set.endpoint.logger.lines)}`);
  return frames[0] ?? new Uint8Array();
}

function askVersions(
  set: Fixture,
  version: number,
  body: Partial<ApiVersionsRequest> = {},
): ApiVersionsResponse {
  const software = { clientSoftwareName: 'apache-kafka-java', clientSoftwareVersion: '4.4.0' };
  const frame = ask(set, apiVersionsApi, version, apiVersionsRequest({ ...software, ...body }));
  return decodeResponse(apiVersionsApi, version, frame);
}

test('ApiVersions lists exactly the routes, with Produce from version 0, in all its versions', () => {
  for (let version = 0; version <= 5; version++) {
    const answer = askVersions(setUp(), version);
    assert.equal(answer.errorCode, 0);
    assert.deepEqual(
      answer.apiKeys.map(({ apiKey, minVersion, maxVersion }) => [apiKey, minVersion, maxVersion]),
      [
        [0, 0, 13],
        [3, 1, 12],
        [18, 0, 5],
      ],
    );
    if (version < 3) continue;
    assert.deepEqual(
      answer.supportedFeatures.map(({ name }) => name),
      version >= 4 ? ['metadata.version', 'group.version'] : ['metadata.version'],
    );
    assert.deepEqual(
      answer.finalizedFeatures.map((feature) => [
        feature.name,
        feature.minVersionLevel,
        feature.maxVersionLevel,
      ]),
      [['metadata.version', 29, 29]],
    );
    assert.equal(answer.finalizedFeaturesEpoch, 42);
  }
});

test('ApiVersions keeps response header 0 in its flexible versions', () => {
  const frame = ask(
    setUp(),
    apiVersionsApi,
    3,
    apiVersionsRequest({ clientSoftwareName: 'a', clientSoftwareVersion: '1' }),
  );
  const reader = new Reader(frame);
  assert.equal(reader.int32(), 77);
  // No byte of tagged fields between the correlation id and the error code.
  assert.equal(reader.int16(), 0);
});

test('answers an unknown version of ApiVersions in version 0, with the supported range', () => {
  for (const version of [6, 99, 32767, -1]) {
    const set = setUp();
    const bytes = Buffer.from('000000100012000000000007ffff0102030405ff', 'hex');
    bytes.writeInt16BE(version, 6);
    set.stream.deliver(bytes);
    const [frame] = splitFrames(set.stream.bytes());
    assert.equal(Buffer.from(frame ?? []).toString('hex'), '0000000700230000000100120000' + '0005');
    assert.equal(askVersions(set, 3).errorCode, 0, 'the connection stays usable');
  }
});

test('validates and stores the name and version of the client software', () => {
  const set = setUp();
  assert.equal(askVersions(set, 3).errorCode, 0);
  assert.equal(set.connection.clientSoftware, 'apache-kafka-java 4.4.0');
  for (const name of ['', '-a', 'a-', 'a b', 'é', 'a\n'])
    assert.equal(askVersions(set, 3, { clientSoftwareName: name }).errorCode, 42, name);
  assert.equal(askVersions(set, 3, { clientSoftwareVersion: '' }).errorCode, 42);
});

test('answers REBOOTSTRAP_REQUIRED when ApiVersions names another cluster or node', () => {
  const set = setUp();
  assert.equal(askVersions(set, 5, { clusterId: 'here', nodeId: 3 }).errorCode, 0);
  assert.equal(askVersions(set, 5, { clusterId: 'here', nodeId: 4 }).errorCode, 129);
  assert.equal(askVersions(set, 5, { clusterId: 'there', nodeId: 3 }).errorCode, 129);
  assert.equal(askVersions(set, 4, { clusterId: 'there', nodeId: 4 }).errorCode, 0);
});

test('without old versions, rejects Produce 0-2 in their format, and closes the connection only for acks=0', () => {
  const set = setUp([produceRoute({} as ProduceHandler, {} as RequestGate)]);
  const requestOf = (acks: number, indexes: readonly number[]) => {
    const partitionData = indexes.map((index) => ({ index, records: null }));
    return produceRequest({ acks, topicData: [produceRequestTopicData({ name: 'a', partitionData })] });
  };
  for (const version of [0, 1, 2]) {
    const frame = ask(set, produceApi, version, requestOf(1, [0, 5]));
    const { partitionResponses } = decodeResponse(produceApi, version, frame).responses[0]!;
    assert.deepEqual(
      partitionResponses.map(({ index, errorCode }) => `${index}: ${errorCode}`),
      ['0: 35', '5: 35'],
    );
  }
  assert.equal(
    Buffer.from(ask(set, produceApi, 2, requestOf(-1, [0]))).toString('hex'),
    '0000004d' + '00000001' + '000161' + '00000001' + '00000000' + '0023' + 'ff'.repeat(16) + '00000000',
  );
  assert.equal(askVersions(set, 3).errorCode, 0);
  set.stream.deliver(
    encodeRequest({ api: produceApi, version: 2, correlationId: 1, body: requestOf(0, [0]) }),
  );
  assert.deepEqual([correlationIds(set.stream.bytes()).length, set.stream.state], [5, 'destroyed']);
});

test('answers UNSUPPORTED_VERSION for versions that can be decoded but are not served', () => {
  for (const version of [0, 13]) {
    const set = setUp();
    const frame = ask(set, metadataApi, version, metadataRequest());
    const answer = decodeResponse(metadataApi, version, frame);
    if (version === 13) assert.equal(answer.errorCode, 35);
    if (version > 0) assert.equal(answer.controllerId, -1);
    assert.equal(set.stream.state, 'open');
  }
});

test('closes the connection and logs the reason when no response format is known', () => {
  const cases: [string, RegExp][] = [
    ['0003002000000001ffff', /version 32 of Metadata is not known/],
    ['7fff000000000001ffff', /API 32767 is not served/],
    ['ffff000000000001ffff', /API -1 is not served/],
    ['0000002000000001ffff', /version 32 of Produce is not known/],
    ['0000ffff00000001ffff', /version -1 of Produce is not known/],
  ];
  for (const [hex, reason] of cases) {
    const { endpoint, stream } = setUp();
    stream.deliver(Buffer.from('0000000a' + hex, 'hex'));
    assert.equal(stream.state, 'destroyed');
    assert.match(String(endpoint.logger.reasons()[0]), reason);
  }
  const { endpoint, stream } = setUp();
  const body = { topics: [], topicNames: [], timeoutMs: 1 };
  stream.deliver(encodeRequest({ api: deleteTopicsApi, version: 5, correlationId: 1, body }));
  assert.deepEqual(endpoint.logger.reasons(), ['API 20 is not served']);
  assert.equal(stream.state, 'destroyed');
});

test('the reason for a refused old version names the client and the setting', () => {
  const neverCalled = (): never => assert.fail();
  const { endpoint, stream } = setUp([
    route(deleteTopicsApi, { ...plainPolicy, handle: neverCalled, failure: neverCalled }),
  ]);
  // DeleteTopics 0, from the client id "a", a line feed, and "b".
  stream.deliver(Buffer.from('0000000d' + '0014000000000001' + '0003610a62', 'hex'));
  assert.equal(stream.state, 'destroyed');
  assert.deepEqual(endpoint.logger.reasons(), [
    String.raw`the client a\nb needs the old version 0 of DeleteTopics, which this listener does not serve: see caudal.old.protocol.enable`,
  ]);
});

test('answers when a handler throws synchronously, but rethrows an AssertionError', () => {
  const throwing = (error: Error): AnyRoute =>
    route(deleteTopicsApi, {
      ...plainPolicy,
      handle: () => {
        throw error;
      },
      failure: (_request, errorCode) => ({ throttleTimeMs: errorCode, responses: [] }),
    });
  const body = { topics: [], topicNames: [], timeoutMs: 1 };
  const set = setUp([throwing(new TypeError('x'))]);
  const frame = ask(set, deleteTopicsApi, 5, body);
  assert.equal(decodeResponse(deleteTopicsApi, 5, frame).throttleTimeMs, -1);
  assert.equal(set.endpoint.logger.lines[0]?.level, 'error');
  const broken = setUp([throwing(new AssertionError('y'))]);
  const bytes = encodeRequest({ api: deleteTopicsApi, version: 5, correlationId: 1, body });
  assert.throws(() => broken.stream.deliver(bytes), AssertionError);
});
