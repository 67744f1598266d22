/**
 * A member of a classic group or of a consumer group (KIP-848). It reads its partitions with read_committed,
 * and commits its positions.
 *
 * A commit without a response may still arrive, and replace a newer one. So the member then leaves the group,
 * and joins with another member id.
 */
import { ApiError } from '../../../../client/errors.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { SimMachine } from '../../world/sim-machine.ts';
import { GroupSession } from '../group-session.ts';
import type { CommittedPositions } from '../model/committed-positions.ts';
import { ClassicSession } from './classic-session.ts';
import { type ClientScene, SteppingClient } from './client-scene.ts';
import { boundOf, fetchOnce } from './offset-reads.ts';

export interface MemberRole {
  readonly protocol: 'classic' | 'consumer';
  readonly positions: CommittedPositions;
}

const endingCodes: readonly number[] = [
  errorCode.UNKNOWN_MEMBER_ID,
  errorCode.FENCED_MEMBER_EPOCH,
  errorCode.ILLEGAL_GENERATION,
];
/** The next heartbeat tells the member what to do. */
const passingCodes: readonly number[] = [errorCode.STALE_MEMBER_EPOCH, errorCode.REBALANCE_IN_PROGRESS];

export class GroupMember extends SteppingClient {
  protected readonly quietMsMax = 1_500;
  /** Its session would end. */
  protected override readonly calmness = 1;
  readonly #role: MemberRole;
  #session: GroupSession | ClassicSession | undefined;
  /** By partition, the next offset. */
  readonly #owned = new Map<number, number>();

  constructor(scene: ClientScene, role: MemberRole, machine?: SimMachine) {
    super(scene, `a member of ${role.positions.groupId}`, machine);
    this.#role = role;
  }

  /** The process ends without leaving the group. */
  kill(): void {
    this.machine.kill();
  }

  /** Kills this member, and returns a new one. */
  replace(): GroupMember {
    this.kill();
    return new GroupMember(this.scene, this.#role, this.machine).start();
  }

  protected async step(): Promise<boolean> {
    const session = (this.#session ??= this.#newSession());
    try {
      if (!session.mustLeave) return await this.#turn(session);
      await session.leave();
    } catch (error) {
      this.client.onCoordinatorError(error);
      if (error instanceof ApiError && passingCodes.includes(error.code)) return false;
      if (!(error instanceof ApiError && endingCodes.includes(error.code))) throw error;
    }
    this.#session = undefined;
    this.#owned.clear();
    return false;
  }

  #newSession(): GroupSession | ClassicSession {
    const { client, scene } = this;
    const { groupId } = this.#role.positions;
    if (this.#role.protocol === 'classic') return new ClassicSession(client, groupId, scene.orders);
    return new GroupSession({
      cluster: client.cluster,
      groupId,
      memberId: client.random.uuid(),
      topic: scene.orders[0]!.topic,
      atCoordinator: (work) => client.atCoordinator('group', groupId, work),
    });
  }

  async #turn(session: GroupSession | ClassicSession): Promise<boolean> {
    const { positions, protocol } = this.#role;
    const before = this.scene.orders.map(({ partition }) => positions.of(partition));
    const assigned = await session.heartbeat([...this.#owned.keys()]);
    for (const partition of this.#owned.keys())
      if (!assigned.includes(partition)) this.#owned.delete(partition);
    const added = assigned.filter((partition) => !this.#owned.has(partition));
    if (added.length > 0)
      for (const [partition, offset] of await session.committed(added)) {
        positions.fetched(partition, offset, before[partition]!);
        this.#owned.set(partition, Math.max(offset, 0));
      }
    for (const partition of this.#owned.keys()) await this.#read(partition);
    const offsets = new Map([...this.#owned].filter(([partition, next]) => next > positions.of(partition)));
    if (offsets.size === 0) return true;
    for (const [partition, offset] of offsets) positions.sent(partition, offset);
    await session.commit(offsets);
    for (const [partition, offset] of offsets) positions.acknowledged(partition, offset);
    this.scene.count(`seen: commit of a ${protocol} group`);
    return true;
  }

  async #read(partition: number): Promise<void> {
    const { client, scene } = this;
    const place = scene.orders[partition]!;
    const offset = this.#owned.get(partition)!;
    const report = await client.atLeader(place, (connection, { leaderEpoch }) =>
      fetchOnce(scene.history, connection, { place, offset, readsCommitted: true, leaderEpoch }),
    );
    // Like `auto.offset.reset=earliest`. The history judges that start.
    const next = report?.next ?? (await boundOf(scene.history, client, place, 'start'));
    if (report === undefined) scene.history.sawStart(place, next);
    this.#owned.set(partition, Math.max(offset, next));
  }
}
