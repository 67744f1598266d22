/**
 * Counts the calls, promises and allocations of the product's JavaScript. The process needs `meterFlags`, and must create its meter before
 * it runs the code to be counted.
 */
import type { HeapProfiler } from 'node:inspector';
import { Session } from 'node:inspector/promises';
import { promiseHooks } from 'node:v8';
import { productCaller, productPath } from './product-caller.ts';

/** The optimizer removes allocations, at a time that depends on the load of the machine. So only the interpreter runs. */
export const meterFlags: readonly string[] = [
  '--max-optimized-bytecode-size=0',
  '--no-maglev',
  '--no-sparkplug',
  '--no-flush-bytecode',
  // For the samples of the heap.
  '--random-seed=1',
];

/** Amounts with their places in the code. A place can occur several times. */
export type PlaceCosts = [place: string, amount: number][];

type Work = () => Promise<void>;

const sampling = {
  samplingInterval: 256,
  includeObjectsCollectedByMinorGC: true,
  includeObjectsCollectedByMajorGC: true,
};

/** The simulated ports draw their delays and compute all checksums with these. A real broker has native code for large checksums. */
const simulationFiles = ['common/base/prng.ts', 'common/base/hash/crc32c.ts', 'common/os/checksum.ts'];

function placeOf(url: string, functionName: string): string | undefined {
  const path = productPath(url);
  if (path === undefined || simulationFiles.includes(path)) return undefined;
  return `${path} ${functionName || '(anonymous)'}`;
}

export class ScriptMeter {
  readonly #session = new Session();

  static async start(): Promise<ScriptMeter> {
    const meter = new ScriptMeter();
    meter.#session.connect();
    await meter.#session.post('Profiler.enable');
    await meter.#session.post('Profiler.startPreciseCoverage', { callCount: true });
    return meter;
  }

  /** Getters and callbacks count. Functions of V8 and Node do not. */
  async calls(work: Work): Promise<PlaceCosts> {
    // Resets the counters.
    await this.#session.post('Profiler.takePreciseCoverage');
    await work();
    const { result } = await this.#session.post('Profiler.takePreciseCoverage');
    const costs: PlaceCosts = [];
    for (const { url, functions } of result)
      for (const { functionName, ranges } of functions) {
        const place = placeOf(url, functionName);
        if (place !== undefined) costs.push([place, ranges[0]!.count]);
      }
    return costs;
  }

  /** Each `await` counts as a promise too. */
  async promises(work: Work): Promise<PlaceCosts> {
    const costs: PlaceCosts = [];
    const stop = promiseHooks.onInit(() => {
      const place = productCaller();
      if (place !== undefined) costs.push([place, 1]);
    });
    await work();
    stop();
    return costs;
  }

  /** An estimate from samples of V8's heap. The content of large buffers is outside of it. */
  async allocatedBytes(work: Work): Promise<PlaceCosts> {
    await this.#session.post('HeapProfiler.startSampling', sampling);
    await work();
    const { profile } = await this.#session.post('HeapProfiler.stopSampling');
    const costs: PlaceCosts = [];
    const visit = (node: HeapProfiler.SamplingHeapProfileNode, caller: string | undefined): void => {
      const { url, functionName } = node.callFrame;
      // A function of V8 or Node allocates for its caller.
      const place = url.startsWith('file:') ? placeOf(url, functionName) : caller;
      if (place !== undefined) costs.push([place, node.selfSize]);
      for (const child of node.children) visit(child, place);
    };
    visit(profile.head, undefined);
    return costs;
  }
}
