/** A broker, a registry and a console, with the logs that the tests of records read. */
import assert from 'node:assert/strict';

import { startCaudal, type CaudalPeer } from '../caudal.ts';
import { untilFree, RawProducer } from '../wire/raw-producer.ts';
import { TestRegistry } from '../schema-registry.ts';
import { batchOf, record } from '../wire/batch.ts';
import { WireClient } from '../wire/client.ts';
import { type ConsoleProcess, startConsole } from './console.ts';

export interface RecordsSetup {
  readonly broker: CaudalPeer;
  readonly registry: TestRegistry;
  readonly running: ConsoleProcess;
  readonly wire: WireClient;
  stop(): Promise<void>;
}

export async function startRecordsSetup(): Promise<RecordsSetup> {
  const [broker, registry] = await Promise.all([startCaudal(), TestRegistry.start()]);
  const running = await startConsole(broker, { args: ['--schema-registry', registry.url] });
  const wire = await WireClient.connect(broker.bootstrap);
  const stop = async (): Promise<void> => {
    await wire.close();
    await Promise.all([running.stop(), broker.remove(), registry.stop()]);
  };
  return { broker, registry, running, wire, stop };
}

/** Writes a transaction of one record. Without `outcome`, it stays open until the returned function ends it. */
export async function transact(
  wire: WireClient,
  written: { readonly topic: string; readonly value: string; readonly timestamp?: number },
  outcome?: 'commit' | 'abort',
): Promise<(outcome: 'commit' | 'abort') => Promise<void>> {
  const producer = new RawProducer(wire, `${written.topic} ${written.value}`);
  await producer.findCoordinator();
  // A test may keep the transaction open while a console and a browser start on a slow machine.
  const identity = await producer.init({ timeoutMs: 600_000 });
  assert.equal(
    await untilFree(() => producer.produce(identity, { timestamp: Date.now(), ...written })),
    'NONE',
  );
  const end = async (how: 'commit' | 'abort'): Promise<void> => {
    assert.equal((await producer.end(identity, how === 'commit')).code, 'NONE');
    await producer.settled();
  };
  if (outcome !== undefined) await end(outcome);
  return end;
}

/** Three partitions whose timestamps repeat and go back, with markers and an aborted record. Returns the values that a reader sees. */
export async function writeDisorder(wire: WireClient, topic: string, padding = ''): Promise<string[]> {
  await wire.createTopic(topic, { partitions: 3 });
  const values: string[] = [];
  const base = Date.now() - 60_000;
  for (let batch = 0; batch < 18; batch++) {
    const names = Array.from({ length: 1 + ((batch * 5) % 13) }, (_, at) => `v${values.length + at}`);
    const records = names.map((name, at) =>
      record(name + padding, { timestamp: base + ((batch * 7 + at * 3) % 5) * (batch % 4) }),
    );
    values.push(...names);
    await wire.append(topic, batchOf(records), batch % 3);
    if (batch === 6) await transact(wire, { topic, value: 'aborted', timestamp: base }, 'abort');
  }
  await transact(wire, { topic, value: 'committed', timestamp: base }, 'commit');
  return [...values, 'committed'];
}

/** Appends batches of 5000 records with 100 bytes each. */
export async function writeFiller(
  wire: WireClient,
  topic: string,
  batches: number,
  partitions = 1,
): Promise<void> {
  const batch = batchOf(
    Array.from({ length: 5000 }, (_, at) => record(`{"n":${at},"text":"${'hay '.repeat(20)}"}`)),
  );
  for (let at = 0; at < batches; at++) await wire.append(topic, batch, at % partitions);
}
