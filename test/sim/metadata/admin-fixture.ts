/** Calls the admin APIs through their codecs, like a client, with a controller on a simulated disk. */

import assert from 'node:assert/strict';
import { anonymous } from '../../../common/base/principal.ts';
import type { BrokerId, MonotonicMs } from '../../../common/base/brand.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { Prng } from '../../../common/base/prng.ts';
import { ConfigCache } from '../../../broker/core/config/config-cache.ts';
import { ControllerHost } from '../../../broker/host/controller/controller-host.ts';
import { MetadataPublisher } from '../../../broker/host/metadata/metadata-view.ts';
import { MetadataLog } from '../../../broker/host/metadata-log/metadata-log.ts';
import { nodeCryptography } from '../../../common/os/cryptography.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import type { AdminDependencies } from '../../../broker/server/api/admin-dependencies.ts';
import type { AnyRoute } from '../../../broker/server/route.ts';
import type { RequestContext } from '../../../broker/server/request-context.ts';
import { SimClock } from '../world/sim-clock.ts';
import { SimDisk } from '../world/sim-disk.ts';
import { SimRandom } from '../world/sim-random.ts';
import { registration } from './images.ts';

export interface AdminFixture extends AdminDependencies {
  readonly disk: SimDisk;
}

export interface AdminFixtureOptions {
  readonly brokers?: number;
  readonly staticConfigs?: Readonly<Record<string, string>>;
}

export async function adminFixture(options: AdminFixtureOptions = {}): Promise<AdminFixture> {
  const prng = new Prng(4);
  const disk = new SimDisk({ prng: prng.fork() });
  disk.makeDirectory('/data');
  const clock = new SimClock({ nowMs: 0 });
  const opened = await MetadataLog.open({ disk, crc32c, clock, logger: silentLogger, logDirectory: '/data' });
  const owner = {
    brokerId: 1 as BrokerId,
    staticConfigs: new Map(Object.entries({ 'node.id': '1', ...options.staticConfigs })),
  };
  const metadata = new MetadataPublisher(opened.image);
  const random = new SimRandom(prng.fork());
  const controller = new ControllerHost({
    log: opened.log,
    publisher: metadata,
    owner,
    clock,
    onFatal: (error) => {
      throw error;
    },
  });
  for (let id = 1; id <= (options.brokers ?? 1); id++) {
    const { name, command } = registration(prng, id as BrokerId);
    await controller.propose(name, command);
  }
  return {
    ...owner,
    metadata,
    controller,
    random,
    cryptography: nodeCryptography,
    logger: silentLogger,
    configs: new ConfigCache(owner),
    clusterId: 'the-cluster',
    disk,
  };
}

/** Sends `request` to `route` in `version`. Request and response are both encoded and decoded. */
export async function ask<Request, Response>(
  route: AnyRoute,
  api: Api<Request, Response>,
  request: Request,
  version: number = api.stableVersion,
): Promise<Response> {
  const sent = new Writer();
  api.writeRequest(sent, request, version);
  const received = api.readRequest(new Reader(sent.toBytes()), version);
  const answer = await route.handle(received as object, contextOf(api.key, version));
  const back = new Writer();
  api.writeResponse(back, answer as Response, version);
  const bytes = back.toBytes();
  return api.readResponse(new Reader(bytes, 0, bytes.length, 4_000_000), version);
}

/** Returns every version that the route serves. */
export function versionsOf(route: AnyRoute): number[] {
  const count = route.maxVersion - route.minVersion + 1;
  return Array.from({ length: count }, (_, index) => route.minVersion + index);
}

export function contextOf(apiKey: number, apiVersion: number): RequestContext {
  return {
    apiKey,
    apiVersion,
    correlationId: 1,
    clientId: 'test',
    connection: {
      id: 1,
      listenerName: 'PLAINTEXT',
      remoteAddress: '127.0.0.1',
      principal: anonymous,
      clientSoftware: 'test',
      setClientSoftware: () => undefined,
      whenClosed: () => undefined,
    },
    receivedAt: 0 as MonotonicMs,
    chunk: undefined,
    afterSend: () => undefined,
    closeConnection: () => {},
    isClosed: () => false,
    onClose: () => undefined,
  };
}

/** Creates topics. Fails if one is rejected. */
export async function createTopics(
  { controller, random }: AdminFixture,
  topics: Readonly<Record<string, number>>,
): Promise<void> {
  const results = await controller.propose('createTopics', {
    topics: Object.entries(topics).map(([name, numPartitions]) => ({
      name,
      topicId: random.uuid(),
      numPartitions,
      replicationFactor: 1,
      assignments: [],
      configs: [],
    })),
    validateOnly: false,
  });
  assert.ok(results.every((result) => result.errorCode === 0));
}
