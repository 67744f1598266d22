/** The samples of one broker in the long run, and the rule that says if they are level. */
import { type ProcessUse, useOf } from '../../support/aged/process-use.ts';
import type { CaudalPeer } from '../../support/caudal.ts';
import { patienceMs } from '../../support/patience.ts';

export interface BrokerSample extends ProcessUse {
  readonly atMs: number;
  readonly heapMiB: number;
  readonly heapLimitMiB: number;
  readonly buffersMiB: number;
}

/** From the third quarter of the run to the fourth, a median may rise by this much: 4 % of the memory, 2 % of the open files. */
const riseMax = { residentMiB: 20, descriptors: 80 } as const;

export async function sampleOf({ pid, admin }: CaudalPeer, atMs: number): Promise<BrokerSample> {
  const use = useOf(pid!);
  const options = { headers: { connection: 'close' }, signal: AbortSignal.timeout(patienceMs) };
  const metrics = await (await fetch(`http://${admin}/metrics`, options)).text();
  const mib = (name: string): number =>
    Math.round(Number(new RegExp(`^caudal_${name}_bytes (.+)`, 'm').exec(metrics)?.[1]) / 2 ** 20);
  return {
    ...use,
    atMs,
    heapMiB: mib('heap_used'),
    heapLimitMiB: mib('heap_limit'),
    buffersMiB: mib('external_memory'),
  };
}

export const sampleText = ({
  residentMiB,
  peakMiB,
  heapMiB,
  buffersMiB,
  descriptors,
}: BrokerSample): string =>
  `${residentMiB} MiB (peak ${peakMiB}, heap ${heapMiB}, buffers ${buffersMiB}), ${descriptors} descriptors`;

/** The medians of the third and of the fourth quarter. NaN without a sample. */
function lateMedians(samples: readonly BrokerSample[], field: keyof BrokerSample): [number, number] {
  const endMs = samples.at(-1)?.atMs ?? 0;
  const medianOf = (quarter: number): number => {
    const values = samples
      .filter(({ atMs }) => Math.ceil((4 * atMs) / endMs) === quarter)
      .map((one) => one[field]);
    return values.sort((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
  };
  return [medianOf(3), medianOf(4)];
}

export function sizingText(samples: readonly BrokerSample[]): string {
  const fields = ['residentMiB', 'heapMiB', 'buffersMiB', 'descriptors'] as const;
  const medians = fields.map((field) => `${field} ${lateMedians(samples, field).join(' and ')}`);
  const most = (field: keyof BrokerSample): number => Math.max(...samples.map((one) => one[field]));
  const peaks = `at most ${most('peakMiB')} MiB and ${most('descriptors')} descriptors, heap limit ${most('heapLimitMiB')} MiB`;
  return `${peaks}; medians of the last two quarters: ${medians.join(', ')}`;
}

/** The names of the figures that are not level. */
export const risingFigures = (samples: readonly BrokerSample[]): string[] =>
  (['residentMiB', 'descriptors'] as const).filter((field) => {
    const [third, fourth] = lateMedians(samples, field);
    return !(fourth - third <= riseMax[field]);
  });
