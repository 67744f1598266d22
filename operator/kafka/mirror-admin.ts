/** Sends the requests of the Mirror controller. */
import { alterMirror, describeMirrors, MirrorRefusedError } from '../../client/admin/mirrors.ts';
import type { Cluster } from '../../client/cluster.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import type {
  MirrorAdmin,
  MirrorOrder,
  MirrorOrderResult,
  ObservedMirror,
  SourceFileState,
} from '../mirror/admin.ts';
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
        if (isBlocked && (order.action === 'promote' || order.action === 'stop')) return error.result;
        throw error;
      }
    });
  }

  trySourceFile(
    cluster: ObjectKey,
    name: string,
    order: MirrorOrder,
    asks: 'one' | 'all',
  ): Promise<SourceFileState> {
    return withBrokerErrors(async (): Promise<SourceFileState> => {
      const { kafka } = this.#access.of(cluster);
      const trial = { ...order, name, skipsSourceCheck: true, validateOnly: true };
      const retry = kafka.retry.bind(kafka);
      const brokers =
        asks === 'one'
          ? [kafka]
          : (await kafka.metadata([])).brokers.map(({ nodeId }) => ({
              retry,
              admin: () => kafka.node(nodeId),
            }));
      try {
        for (const broker of brokers) {
          const [warning] = (await alterMirror(broker, trial)).warnings;
          if (warning !== undefined) return { kind: 'missing', message: warning.message };
        }
        return { kind: 'usable' };
      } catch (error) {
        if (!(error instanceof MirrorRefusedError) || error.code !== errorCode.INVALID_CONFIG) throw error;
        return { kind: 'unsupported', message: error.detail ?? error.message };
      }
    });
  }
}
