/** Sends the requests of the Mirror controller. */
import { alterMirror, describeMirrors, MirrorRefusedError } from '../../client/admin/mirrors.ts';
import type { Cluster } from '../../client/cluster.ts';
import type { MirrorAdmin, MirrorOrder, MirrorOrderResult, ObservedMirror } from '../mirror/admin.ts';
import type { ObjectKey } from '../runtime/kubernetes.ts';
import { withBrokerErrors } from './failures.ts';
import { wasRestored } from './restores.ts';

interface KafkaAccess {
  of(cluster: ObjectKey): { readonly kafka: Cluster };
}

export class KafkaMirrorAdmin implements MirrorAdmin {
  readonly #access: KafkaAccess;

  constructor(access: KafkaAccess) {
    this.#access = access;
  }

  describe(cluster: ObjectKey, name: string): Promise<ObservedMirror | undefined> {
    return withBrokerErrors(async () => {
      const [mirror] = await describeMirrors(this.#access.of(cluster).kafka, { names: [name] });
      return mirror;
    });
  }

  wasRestored(cluster: ObjectKey): Promise<boolean> {
    return withBrokerErrors(() => wasRestored(this.#access.of(cluster).kafka));
  }

  order(cluster: ObjectKey, name: string, order: MirrorOrder): Promise<MirrorOrderResult> {
    return withBrokerErrors(async () => {
      try {
        const { kafka } = this.#access.of(cluster);
        const { topics, warnings } = await alterMirror(kafka, { ...order, name, skipsSourceCheck: true });
        return { topics, blockers: [], warnings };
      } catch (error) {
        const isBlocked = error instanceof MirrorRefusedError && error.result.blockers.length > 0;
        if (isBlocked && order.action === 'promote') return error.result;
        throw error;
      }
    });
  }
}
