/** Requests about kept records get their own connections. They may wait for the bucket, and a broker answers one connection in order. */
import type { Cluster } from '../../../client/cluster.ts';
import type { Identity } from '../identity/identity.ts';
import { samplerOf } from '../sampler/sampler.ts';

/** The client closes at `signal`. It begins with a broker that answers. */
export async function ownCluster(identity: Identity, signal: AbortSignal): Promise<Cluster> {
  const { brokers, silent } = await samplerOf(identity).snapshot();
  const answering = brokers.find(({ id }) => !silent.some(({ brokerId }) => brokerId === id));
  const cluster = identity.newCluster();
  if (answering !== undefined) cluster.prefer(answering);
  if (signal.aborted) cluster.close();
  signal.addEventListener('abort', () => cluster.close());
  return cluster;
}

/** A change goes on if the caller leaves, because a repeat of half a run would write duplicates. */
export async function toTheEnd<T>(identity: Identity, work: (cluster: Cluster) => Promise<T>): Promise<T> {
  const done = new AbortController();
  const cluster = await ownCluster(identity, AbortSignal.any([done.signal, identity.ended]));
  return work(cluster).finally(() => done.abort());
}
