/**
 * Installs or upgrades the CustomResourceDefinitions to the version of this program. It ends when the API server serves them.
 * Applying them again changes nothing. Nothing is deleted, so no object is lost.
 */
import { monotonicAdd } from '../../../common/base/brand.ts';
import type { Clock } from '../../../common/port/clock.ts';
import type { Timers } from '../../../common/port/timers.ts';
import { customResourceDefinition } from '../../api/custom-resource-definition.ts';
import { kinds } from '../../api/v1alpha1/kinds.ts';
import type { Kubernetes, KubeObject } from '../kubernetes.ts';
import { definitions } from '../resources.ts';
import { sleep } from '../waiting.ts';

export interface TaskDeps {
  readonly kubernetes: Kubernetes;
  readonly clock: Clock;
  readonly timers: Timers;
  /** Prints one line about a finished step, for the user. */
  readonly say: (line: string) => void;
}

/** A setup or cleanup task that could not finish. The message needs no further context. */
export class TaskError extends Error {
  override readonly name = 'TaskError';
}

interface Definition extends KubeObject {
  readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

const pollMs = 200;

const isServed = (definition: Definition | undefined): boolean =>
  definition?.status?.conditions?.some(({ type, status }) => type === 'Established' && status === 'True') ===
  true;

/**
 * Rejects with KubeError if the API server rejects a request, and with TaskError if a definition is not served within `limitMs`.
 */
export async function installDefinitions(deps: TaskDeps, limitMs: number): Promise<void> {
  const { kubernetes, clock, timers, say } = deps;
  const deadline = monotonicAdd(clock.monotonic(), limitMs);
  const wanted = kinds.map((kind) => customResourceDefinition(kind));
  for (const definition of wanted) await kubernetes.apply(definitions, definition);
  for (const { metadata } of wanted) {
    const key = { namespace: '', name: metadata.name };
    while (!isServed(await kubernetes.get<Definition>(definitions, key))) {
      if (clock.monotonic() >= deadline)
        throw new TaskError(`${metadata.name} is not served after ${limitMs} ms`);
      await sleep(timers, pollMs, new AbortController().signal);
    }
    say(`${metadata.name} is installed`);
  }
}
