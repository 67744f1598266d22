/** Chooses a broker that answers. The metadata may name a controller that is dead or hangs, but each broker forwards admin requests. */
import type { Cluster } from '../../../client/cluster.ts';
import { HttpError } from '../http/errors.ts';
import type { Identity } from '../identity/identity.ts';
import { samplerOf } from '../sampler/sampler.ts';

export interface AnsweringBroker extends Pick<Cluster, 'askAdmin' | 'retry' | 'any'> {
  readonly id: number;
}

export async function answeringBroker(identity: Identity): Promise<AnsweringBroker> {
  const { cluster } = identity;
  const { brokers, silent } = await samplerOf(identity).snapshot();
  const broker = brokers.find(({ id }) => !silent.some(({ brokerId }) => brokerId === id)) ?? brokers[0];
  if (broker === undefined) throw new HttpError(503, 'The cluster has no active broker.');
  const any = (): ReturnType<Cluster['any']> => cluster.at(broker);
  return {
    id: broker.id,
    any,
    retry: (operation, timeoutMs) => cluster.retry(operation, timeoutMs),
    askAdmin: async (api, request, options) => (await any()).request(api, request, options),
  };
}
