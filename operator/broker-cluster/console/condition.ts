/** The condition ConsoleReady. It never affects the other conditions of the cluster. */
import type { NewCondition } from '../../api/v1alpha1/conditions.ts';
import type { KubeObject } from '../../runtime/kubernetes.ts';
import { withoutFinalPeriod } from '../../runtime/words.ts';
import { annotationOf, failureOf, isReady, isTerminating } from '../facts.ts';
import * as names from '../objects/names.ts';
import type { Pod, PodCondition } from '../objects/objects.ts';
import {
  consoleAddresses,
  type ConsoleDeployment,
  consoleDeployment,
  consoleImage,
  type ConsoleParts,
  consolePort,
} from './deployment.ts';

export interface GatewayRoute extends KubeObject {
  readonly status?: { readonly parents?: readonly { readonly conditions?: readonly PodCondition[] }[] };
}

export interface RunningObjects {
  readonly deployment: ConsoleDeployment | undefined;
  readonly route: GatewayRoute | undefined;
  /** The pods of the console, also those of earlier templates. */
  readonly pods: readonly Pod[];
}

export const notReady = (reason: string, message: string): NewCondition => ({
  type: 'ConsoleReady',
  status: 'False',
  reason,
  message: `${withoutFinalPeriod(message)}.`,
});

export const noListener = (name: string | undefined): NewCondition =>
  notReady(
    'NoSignIn',
    name === undefined
      ? 'People cannot sign in on any listener. Add a listener of type Internal with authentication: scram-sha-512'
      : `spec.console.listener is ${name}, but it must name a listener of type Internal that does not demand a certificate`,
  );

function failureIn(pod: Pod, parts: ConsoleParts): NewCondition | undefined {
  const failure = failureOf(pod);
  if (failure === undefined) return undefined;
  const ends = pod.status?.containerStatuses?.map(
    ({ state, lastState }) => state?.terminated ?? lastState?.terminated,
  );
  if (ends?.some((end) => end?.message?.includes("unknown command 'console'") === true) === true)
    return notReady(
      'ImageTooOld',
      `The image ${consoleImage(parts)} has no console. Set spec.console.image to a later one, or update the brokers`,
    );
  return notReady('PodFailing', `Pod ${pod.metadata.name} does not run: ${failure.message}`);
}

/** The condition after all objects have been applied. */
export function consoleCondition(
  parts: ConsoleParts,
  { deployment, route, pods }: RunningObjects,
): NewCondition {
  const { metadata, spec } = consoleDeployment(parts);
  if (spec.replicas === 0) return notReady('Stopped', 'The cluster has no brokers');
  const mark = spec.template.metadata.annotations[names.templateAnnotation];
  const current = pods.filter(
    (pod) => !isTerminating(pod) && annotationOf(pod, names.templateAnnotation) === mark,
  );
  if (!current.some(isReady)) {
    const refusal = deployment?.status?.conditions?.find(({ type }) => type === 'ReplicaFailure')?.message;
    if (refusal !== undefined) return notReady('ObjectRefused', `Kubernetes refuses the pod: ${refusal}`);
    const describe = `kubectl describe pod -l ${names.componentLabel}=${names.consoleComponent}`;
    const isOverdue = deployment?.status?.conditions?.some(
      ({ reason }) => reason === 'ProgressDeadlineExceeded',
    );
    const waiting =
      isOverdue === true
        ? notReady(
            'PodFailing',
            `The pod of the console has not started in time. ${describe} shows the reason`,
          )
        : notReady('Starting', `The pod of the console starts. ${describe} shows its events`);
    return current.map((pod) => failureIn(pod, parts)).find(Boolean) ?? waiting;
  }
  const rejection = route?.status?.parents
    ?.flatMap(({ conditions = [] }) => conditions)
    .find(({ type, status }) => type === 'Accepted' && status === 'False');
  if (rejection !== undefined)
    return notReady(
      'RouteNotAccepted',
      `The Gateway rejects HTTPRoute ${metadata.name}: ${rejection.message || rejection.reason}`,
    );
  const forward = `kubectl -n ${metadata.namespace} port-forward service/${metadata.name} ${consolePort}`;
  const { publicUrl } = consoleAddresses(parts);
  const message =
    publicUrl === undefined
      ? `Run ${forward}, and open http://localhost:${consolePort}${parts.wanted.pathPrefix ?? ''}/`
      : `Open ${publicUrl}`;
  return { type: 'ConsoleReady', status: 'True', reason: 'Serving', message };
}
