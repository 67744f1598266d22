/** Explains a pod that has no failure, but is not ready. */
import { type Summary, working } from '../../runtime/summary.ts';
import { withoutFinalPeriod } from '../../runtime/words.ts';
import { brokerContainerOf, type BrokerFacts, hasBegun } from '../facts.ts';
import { claimName } from '../objects/names.ts';
import { outOfMemoryWords } from './memory-limit.ts';

/** The counts of work among the reasons of `/readyz`. */
const countPattern = /\d+ (?:of \d+|replicas are not in sync)/g;
/** A container that has run before needs no image and no new volume. */
const restartMsMax = 120_000;

/** Only an Event tells of a failed mount, and the operator may not read Events. */
const mountCure = (pod: string): string =>
  `Run kubectl describe pod ${pod}. If it shows FailedMount for the data, the node may have come back with an empty disk. ` +
  `Attach the disk again, or run kubectl delete pvc/${claimName(pod)} pod/${pod}. That gives up the records that only this volume has.`;

export function startSummary({ pod, identity }: BrokerFacts): Summary {
  const { name } = pod.metadata;
  const cure = mountCure(name);
  if (!hasBegun(pod)) {
    const message = `Pod ${name} has not started yet. If it does not start, kubectl describe pod ${name} shows the reason.`;
    return working('Starting', message, { cure, progress: message });
  }
  if (brokerContainerOf(pod)?.state?.running === undefined) {
    const message = `The broker in pod ${name} has ended, and its node has not started it again. ${outOfMemoryWords(pod)}`;
    return working('Starting', message.trimEnd(), { cure, progress: message, limitMs: restartMsMax });
  }
  const health = identity?.health ?? '';
  const problem = health === '' ? '' : `: ${withoutFinalPeriod(health)}`;
  return working('Starting', `Pod ${name} is not ready yet${problem}. ${outOfMemoryWords(pod)}`.trimEnd(), {
    progress: `${name} ${health.match(countPattern)?.join() ?? ''}`,
    ...(identity === undefined && { cure }),
  });
}
