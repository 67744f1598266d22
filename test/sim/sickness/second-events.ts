/** What may happen while a broker is sick. It hits any broker, also the sick one. */
import { alterConfigs } from '../../../client/admin/configs.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import type { SickCluster } from './sick-cluster.ts';

/** Returns the function that undoes the event. */
type SecondEvent = (cluster: SickCluster, id: number) => () => void | Promise<void>;

const dayMs = 86_400_000;
const demoted = 'broker.demoted';

/** Sends the request of `caudal broker demote`, or of its reverse. */
export async function setDemoted(client: Cluster, id: number, isDemoted: boolean): Promise<void> {
  const change = { set: new Map(isDemoted ? [[demoted, 'true']] : []), remove: isDemoted ? [] : [demoted] };
  await alterConfigs(client, { type: 'broker', name: String(id) }, change);
}

export const secondEvents: Readonly<Record<string, SecondEvent>> = {
  death: (cluster, id) => {
    cluster.server(id).cutPower(dayMs);
    return () => cluster.server(id).startAtOnce();
  },
  restart: (cluster, id) => {
    cluster.server(id).kill(cluster.world.prng.below(2_000));
    return () => undefined;
  },
  demotion: (cluster, id) => {
    // The cluster refuses it if it needs the broker.
    const asked = setDemoted(cluster.newImpatientClient(), id, true).catch((error: unknown) => {
      if (!(error instanceof KafkaClientError)) throw error;
      cluster.note(`  the demotion: ${error.message}`);
    });
    return async () => {
      await asked;
      // A request that the sickness has held arrives now.
      await cluster.world.sleep(5_000);
      const client = cluster.newClient().cluster;
      await client.retry(() => setDemoted(client, id, false));
    };
  },
};
