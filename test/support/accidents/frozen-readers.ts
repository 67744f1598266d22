/** Consumers that ask each broker for 32 partitions of 1 MB, and then stop reading. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import tls from 'node:tls';
import { fetchApi } from '../../../common/protocol/generated/fetch.ts';
import { batchOfBytes } from '../wire/batch.ts';
import { ClusterClient } from '../wire/cluster-client.ts';
import { fetchVersion } from '../wire/raw-client.ts';
import { requestBody, requestFrame } from '../wire/request-frame.ts';
import { fetchOf } from '../wire/requests.ts';
import type { Accident, LimitedBroker, LimitedCluster } from './accident.ts';

const partitions = 32;
/** A storm of handshakes is another accident. */
const pauseMs = 20;

/** Creates a topic that only this broker leads, and returns the request for all of it. */
async function prepare(cluster: LimitedCluster, topic: string, brokerId: number): Promise<Uint8Array> {
  const client = new ClusterClient(cluster.client);
  const replicas = Array.from({ length: partitions }, () => [brokerId]);
  await client.createTopic(topic, { replicas, configs: { 'min.insync.replicas': 1 } });
  const batch = batchOfBytes(1_000_000);
  for (let partition = 0; partition < partitions; partition++)
    assert.equal((await client.produce(topic, batch, { partition })).errorCode, 0);
  const request = fetchOf(topic, { offsets: replicas.map(() => 0), maxBytes: 50 << 20, maxWaitMs: 500 });
  return requestFrame(fetchApi, fetchVersion, requestBody(fetchApi, fetchVersion, request), {
    clientId: 'frozen',
  });
}

const readersOf =
  (listener: 'plain' | 'tls'): Accident =>
  async (cluster, count, onBegin) => {
    const { brokers, authority } = cluster;
    const frames = await Promise.all(
      brokers.map(({ id }) => prepare(cluster, `frozen-${listener}-${id}`, id)),
    );
    const secureContext = tls.createSecureContext({ ca: authority.certificate });
    const sockets: net.Socket[] = [];
    const freeze = async ({ ports }: LimitedBroker, index: number): Promise<void> => {
      const target = { host: '127.0.0.1', port: ports[listener] };
      const socket = listener === 'tls' ? tls.connect({ ...target, secureContext }) : net.connect(target);
      sockets.push(socket.unref().on('error', () => undefined));
      await once(socket, listener === 'tls' ? 'secureConnect' : 'connect');
      socket.pause().write(frames[index]!);
    };
    onBegin?.();
    for (let reader = 0; reader < count; reader++)
      await Promise.all([...brokers.map(freeze), sleep(pauseMs)]);
    return {
      served: count,
      end() {
        for (const socket of sockets) socket.destroy();
      },
    };
  };

export const frozenReaders: Accident = readersOf('plain');
export const frozenTlsReaders: Accident = readersOf('tls');
