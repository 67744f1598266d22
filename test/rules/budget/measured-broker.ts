/**
 * A whole broker on a simulated machine, with one client connection. It counts what requests and idle time cost:
 *
 *   synchronous disk calls    on the page cache; at least one system call each
 *   asynchronous disk calls   that wait for the device in the thread pool
 *   bytes read, written       by these calls
 *   bytes copied              in memory, from one array to another
 *   socket writes             one system call each
 *   timers                    that were set
 *
 * The work of the simulation does not count. Its time and its latencies depend only on the seed, so the numbers are the same on every
 * machine.
 */
import type { TestContext } from 'node:test';
import type { Broker } from '../../../broker/broker.ts';
import type { MetadataImage } from '../../../broker/core/metadata/image.ts';
import type { Stream, StreamHandler } from '../../../common/port/network.ts';
import type { BrokerPorts } from '../../../broker/ports.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { decodeResponse, encodeRequest, MemoryStream, splitFrames } from '../../support/server/endpoint.ts';
import { startBroker } from '../../sim/world/sim-broker.ts';
import { SimWorld } from '../../sim/world/sim-world.ts';
import { watchCopies } from './copied-bytes.ts';
import { Costs } from './costs.ts';
import { type Count, countedDisk } from './counted-disk.ts';
import { productCaller } from './product-caller.ts';

const address = '10.0.0.1';
/** A simulation with more events than this has hung. */
const eventsMax = 100_000;

/** A connection in memory, which counts the writes of the broker. */
class CountedStream extends MemoryStream {
  readonly #count: Count;

  constructor(count: Count) {
    super();
    this.#count = count;
  }

  override write(buffers: readonly Uint8Array[], done: () => void): void {
    this.#count('socket writes', 1);
    super.write(buffers, done);
  }
}

export class MeasuredBroker {
  readonly #world = new SimWorld(1);
  readonly #ports: BrokerPorts;
  #broker: Broker | undefined;
  #accept: (stream: Stream) => StreamHandler | undefined = () => undefined;
  #client: MemoryStream | undefined;
  #costs = new Costs();
  #settings: readonly string[] = [];
  #isCounting = false;

  private constructor(context: TestContext) {
    const count: Count = (name, amount) => this.#count(name, amount);
    const { ports } = this.#world.machine(address);
    const { disk, timers, network } = ports;
    this.#ports = {
      ...ports,
      disk: countedDisk(disk, count),
      timers: {
        after(delayMs, callback) {
          count('timers', 1);
          return timers.after(delayMs, callback);
        },
        atEndOfTurn: (callback) => timers.atEndOfTurn(callback),
        afterMicrotasks: (callback) => timers.afterMicrotasks(callback),
        budget: timers.budget,
      },
      network: {
        connect: (target, open) => network.connect(target, open),
        listen: (host, port, accept) => {
          this.#accept = accept;
          return Promise.resolve({ host, port, close: () => Promise.resolve() });
        },
      },
    };
    watchCopies(context, (bytes) => count('bytes copied', bytes));
  }

  static async start(context: TestContext, settings: readonly string[] = []): Promise<MeasuredBroker> {
    const measured = new MeasuredBroker(context);
    measured.#settings = settings;
    await measured.restart();
    return measured;
  }

  /** Starts the broker again with the same disk. Its caches are then empty. */
  async restart(): Promise<void> {
    this.disconnect();
    this.#broker = await this.#world.run(async () => {
      await this.#broker?.stop();
      return startBroker({ address, ports: this.#ports }, { settings: this.#settings });
    });
  }

  #count(name: string, amount: number): void {
    const source = this.#isCounting ? productCaller() : undefined;
    if (source !== undefined) this.#costs.add(name, amount, source);
  }

  get image(): MetadataImage {
    return this.#broker!.metadata.image();
  }

  /** Returns the costs since the last call. */
  takeCosts(): Costs {
    const costs = this.#costs;
    this.#costs = new Costs();
    return costs;
  }

  /** Sends `requests` at once and returns their responses. */
  async requestAll<Request, Response extends object>(
    api: Api<Request, Response>,
    version: number,
    requests: readonly Request[],
  ): Promise<Response[]> {
    const client = (this.#client ??= this.#connect());
    const frames = requests.map((body, correlationId) =>
      encodeRequest({ api, version, correlationId, body }),
    );
    const bytes = Buffer.concat(frames);
    const answers = (): Uint8Array[] => splitFrames(client.bytes());
    this.#isCounting = true;
    client.deliver(bytes);
    await this.#world.timers.run({ until: () => answers().length === requests.length, eventsMax });
    this.#isCounting = false;
    const responses = answers().map((frame) => decodeResponse(api, version, frame));
    client.sent.length = 0;
    return responses;
  }

  #connect(): MemoryStream {
    const client = new CountedStream((name, amount) => this.#count(name, amount));
    client.handler = this.#accept(client);
    return client;
  }

  disconnect(): void {
    this.#client?.handler?.onClose(undefined);
    this.#client = undefined;
  }

  /** Lets simulated time pass. */
  async wait(ms: number): Promise<void> {
    const { timers } = this.#world;
    this.#isCounting = true;
    await timers.run({ untilMs: timers.nowMs + ms, eventsMax });
    this.#isCounting = false;
  }
}
