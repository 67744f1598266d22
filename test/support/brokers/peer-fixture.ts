/**
 * Common parts of the tests: one broker per file, new topics, restarts, and waiting for a state. The broker is Caudal, or Apache
 * Kafka with `CAUDAL_PEER=kafka`. A run on Apache Kafka shows that the expectations of the tests match its behaviour.
 */
import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { patienceMs } from '../patience.ts';
import { type Peer, peerName, startPeer } from '../peer.ts';
import { WireClient } from '../wire/client.ts';
import type { TopicSpec } from '../wire/requests.ts';
import { until } from '../until.ts';

/** True if the tests run on Apache Kafka. */
export const onKafka: boolean = peerName() === 'kafka';

/** Runs housekeeping without its long initial delay. Caudal needs no extra setting for that. */
const promptUpkeep: Readonly<Record<string, string>> = {
  'log.retention.check.interval.ms': '250',
  ...(onKafka ? { 'log.initial.task.delay.ms': '250', 'log.segment.delete.delay.ms': '0' } : {}),
};

let topics = 0;

export class BrokerFixture {
  readonly peer: Peer;
  client: WireClient;

  private constructor(peer: Peer, client: WireClient) {
    this.peer = peer;
    this.client = client;
  }

  static async start(settings: Readonly<Record<string, string>> = {}): Promise<BrokerFixture> {
    const peer = await startPeer({ settings: { ...promptUpkeep, ...settings } });
    return new BrokerFixture(peer, await WireClient.connect(peer.bootstrap));
  }

  connect(): Promise<WireClient> {
    return WireClient.connect(this.peer.bootstrap);
  }

  /** Creates a topic and returns its name. */
  async topic(spec: TopicSpec = {}): Promise<string> {
    const name = `fixture-${topics++}`;
    await this.client.createTopic(name, spec);
    return name;
  }

  /** Stops or kills the broker and starts it again. `client` is then a new client. */
  async restart(how: 'stop' | 'kill' = 'stop'): Promise<void> {
    await this.client.close();
    await this.peer[how]();
    await this.peer.start();
    this.client = await this.connect();
  }

  async remove(): Promise<void> {
    await this.client.close();
    await this.peer.remove();
  }
}

/** Starts one broker for all tests of a file. Call it at the top of the file; the broker is available when the tests run. */
export function brokerOfFile(settings: Readonly<Record<string, string>> = {}): () => BrokerFixture {
  let broker: BrokerFixture | undefined;
  before(async () => {
    broker = await BrokerFixture.start(settings);
  });
  after(async () => {
    await broker?.remove();
  });
  return () => {
    assert.ok(broker !== undefined, 'the broker has not started yet');
    return broker;
  };
}

/** Repeats `ask` until `holds` returns true. Fails with the last answer after the time limit. */
export async function eventually<T>(
  ask: () => Promise<T>,
  holds: (answer: T) => boolean,
  limitMs: number = patienceMs,
): Promise<T> {
  let answer!: T;
  const answerHolds = async (): Promise<boolean> => {
    answer = await ask();
    return holds(answer);
  };
  await until(() => `still ${JSON.stringify(answer)}`, answerHolds, { limitMs, pauseMs: 50 });
  return answer;
}

/** Compares error codes by name. */
export function assertError(actual: number, expected: number, what = ''): void {
  assert.equal(errorName(actual), errorName(expected), what);
}

/** Returns the result of `work` and its duration. The clock starts first, so a pause of this process cannot shorten the duration. */
export async function timed<T>(work: () => Promise<T>): Promise<{ result: T; tookMs: number }> {
  const began = performance.now();
  const result = await work();
  return { result, tookMs: performance.now() - began };
}
