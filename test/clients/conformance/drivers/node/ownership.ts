/**
 * Reports the assigned and revoked partitions of a member, for clients that only expose the complete assignment. Members are stored
 * by the name that the scenario gave them.
 */
import { type Handler, tell } from './json-lines.ts';

type Partition = readonly [topic: string, partition: number];

export class Ownership {
  readonly #member: string;
  #owned: readonly Partition[] = [];

  constructor(member: string) {
    this.#member = member;
  }

  get owned(): readonly Partition[] {
    return this.#owned;
  }

  /** Sets the assignment. Reports revoked partitions before new ones. */
  setAssignment(partitions: readonly Partition[]): void {
    const had = new Set(this.#owned.map(String));
    const has = new Set(partitions.map(String));
    const gone = this.#owned.filter((one) => !has.has(String(one)));
    this.#owned = partitions;
    if (gone.length > 0) this.#tell('revoked', gone);
    this.#tell(
      'assigned',
      partitions.filter((one) => !had.has(String(one))),
    );
  }

  /** Like `setAssignment`, but only if there is a change. */
  follow(partitions: readonly Partition[]): void {
    if (partitions.map(String).sort().join() !== this.#owned.map(String).sort().join())
      this.setAssignment(partitions);
  }

  /** Revokes all partitions, because the group rebalances. */
  revokeAll(): void {
    if (this.#owned.length > 0) this.#tell('revoked', this.#owned);
    this.#owned = [];
  }

  #tell(event: 'assigned' | 'revoked', partitions: readonly Partition[]): void {
    tell({ event, member: this.#member, partitions });
  }
}

/** Operations of a group member. Each client has its own implementation. */
export interface DriverMember {
  commit(): Promise<void>;
  seekToTime(time: number): Promise<void>;
  leave(): Promise<void>;
}

/** Handles the commands for group members. A client only provides the function that joins a group. */
export function memberHandlers(
  join: (command: Parameters<Handler>[0]) => Promise<DriverMember>,
): Record<'join' | 'commit' | 'seekToTime' | 'leave', Handler> {
  const members = new Map<string, DriverMember>();
  const find = (name: string): DriverMember => {
    const member = members.get(name);
    if (member === undefined) throw new Error(`no member ${name}`);
    return member;
  };
  return {
    async join(command) {
      members.set(command.member, await join(command));
    },
    commit: ({ member }) => find(member).commit(),
    seekToTime: ({ member, time }) => find(member).seekToTime(time),
    leave: ({ member }) => find(member).leave(),
  };
}
