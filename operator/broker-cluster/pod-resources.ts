/** Computes how much more CPU, memory and other resources a new pod needs than the pod that it replaces. */
import type { Quantities } from '../api/schema.ts';
import type { PodContainer } from './objects/objects.ts';
import { quantityOf } from './quantity.ts';

export interface Amounts {
  readonly requests: Quantities;
  readonly limits: Quantities;
}

interface Containers {
  readonly containers: readonly PodContainer[];
  readonly initContainers?: readonly PodContainer[];
}

/** Minimum memory limit. With less, even a process that only prints its version is killed. */
const memoryLimitMin = 128 * 2 ** 20;

/** Containers run in parallel, so their amounts are added. Init containers run one at a time, so their maximum counts. */
function sumOf({ containers, initContainers = [] }: Containers, part: keyof Amounts): Map<string, number> {
  const sum = new Map<string, number>();
  for (const { resources } of containers)
    for (const [name, amount] of Object.entries(resources?.[part] ?? {}))
      sum.set(name, (sum.get(name) ?? 0) + (quantityOf(amount) ?? 0));
  for (const { resources } of initContainers)
    for (const [name, amount] of Object.entries(resources?.[part] ?? {}))
      sum.set(name, Math.max(sum.get(name) ?? 0, quantityOf(amount) ?? 0));
  return sum;
}

const textOf = (amount: number): string =>
  Number.isInteger(amount) ? String(amount) : `${Math.ceil(amount * 1000)}m`;

/** Returns the resources that `wanted` needs in addition to `present`, or all of them if `present` is undefined. */
export function amountsBeyond(wanted: Containers, present: Containers | undefined): Amounts {
  const beyond = (part: keyof Amounts): Map<string, number> => {
    const had = present === undefined ? new Map<string, number>() : sumOf(present, part);
    return new Map(
      [...sumOf(wanted, part)].map(([name, amount]) => [name, Math.max(0, amount - (had.get(name) ?? 0))]),
    );
  };
  const requests = beyond('requests');
  const limits = [...beyond('limits')].map(([name, amount]): [string, number] => {
    const least = Math.max(amount, requests.get(name) ?? 0);
    // A limit of 0 means no limit, so the minimum applies only above 0.
    return [name, name === 'memory' && least > 0 ? Math.max(least, memoryLimitMin) : least];
  });
  const written = (amounts: Iterable<[string, number]>): Quantities =>
    Object.fromEntries([...amounts].map(([name, amount]) => [name, textOf(amount)]));
  return { requests: written(requests), limits: written(limits) };
}
