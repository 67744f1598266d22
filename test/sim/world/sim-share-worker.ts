/** A worker of a share group for one partition. It follows the leader, and starts a new session after each error. It sends no heartbeats. */
import { isPeerFailure, type PeerPorts } from '../../../common/peer/peer-connection.ts';
import { sleep } from '../../../common/port/timers.ts';
import type { ShareFetchRequest } from '../../../common/protocol/generated/share-fetch.ts';
import type { AcknowledgeType } from '../../../broker/features/share-groups/rules/partition/acknowledgements.ts';
import {
  type RecordVerdict,
  type SharedRecord,
  type ShareMembership,
  SimShareSession,
} from './sim-share-session.ts';

export interface ShareWorkerOptions extends ShareMembership {
  /** The address of the current leader. Undefined while there is none. */
  readonly leader: () => string | undefined;
  readonly fetch?: Partial<ShareFetchRequest>;
  /** Called when a fetch returns records, before they are processed. */
  readonly onDelivered?: (records: readonly SharedRecord[]) => void;
  readonly process: (record: SharedRecord) => AcknowledgeType | Promise<AcknowledgeType>;
  /** Called before acknowledgements are sent. */
  readonly onSent?: (sent: readonly RecordVerdict[]) => void;
  readonly onConfirmed?: (confirmed: readonly RecordVerdict[]) => void;
  readonly isDone: () => boolean;
}

const retryMs = 50;

async function work(session: SimShareSession, options: ShareWorkerOptions): Promise<void> {
  let pending: RecordVerdict[] = [];
  while (!options.isDone() || pending.length > 0) {
    options.onSent?.(pending);
    const { records, error, acknowledgeError } = await session.fetch(options.fetch, pending);
    if (pending.length > 0 && acknowledgeError === 'NONE') options.onConfirmed?.(pending);
    if (error !== 'NONE') return;
    options.onDelivered?.(records);
    pending = [];
    for (const record of records) pending.push({ ...record, type: await options.process(record) });
  }
  await session.close();
}

/** Resolves when `isDone` is true. */
export async function runShareWorker(ports: PeerPorts, options: ShareWorkerOptions): Promise<void> {
  while (!options.isDone()) {
    const address = options.leader();
    let session: SimShareSession | undefined;
    try {
      session = address === undefined ? undefined : await SimShareSession.connect(ports, address, options);
      if (session !== undefined) await work(session, options);
    } catch (error) {
      if (!isPeerFailure(error)) throw error;
    }
    session?.disconnect();
    await sleep(ports.timers, retryMs);
  }
}
