/**
 * Group members of a client: the options with which they join, and the partitions, records and errors that their driver reports.
 * Events arrive in the order in which they happened. A member reports a revocation before another member can get the partition.
 */
import type { Client, RecordRead } from '../commands.ts';

/** Options of a group member. Omitted options have the default of the client. */
export interface JoinOptions {
  readonly groupId: string;
  /** Topic names, or a regular expression in `pattern`. */
  readonly topics?: readonly string[];
  readonly pattern?: string;
  /** Start position without a committed offset. Default: earliest. */
  readonly reset?: 'earliest' | 'latest';
  /** `group.instance.id` of a static member. */
  readonly instanceId?: string;
  readonly assignor?: Assignor;
  /** `consumer` is the protocol of KIP-848. Default: classic. */
  readonly protocol?: 'classic' | 'consumer';
  readonly sessionMs?: number;
  /** Auto-commit interval; null disables automatic commits. */
  readonly autoCommitMs?: number | null;
}

export type Assignor = 'range' | 'roundrobin' | 'cooperative-sticky';

/** A record with its topic and partition. */
export interface GroupRecord extends RecordRead {
  readonly topic: string;
  readonly partition: number;
}

export type MemberEvent =
  | { readonly event: 'assigned' | 'revoked' | 'lost'; readonly partitions: readonly string[] }
  | { readonly event: 'records'; readonly records: readonly GroupRecord[] }
  | { readonly event: 'failed'; readonly message: string };

/** Commands for a member. */
export interface MemberControl {
  commit(): Promise<void>;
  seekToTime(time: number): Promise<void>;
  leave(): Promise<void>;
}

/** The name of a partition in these scenarios: `topic-partition`. */
export const partitionName = (topic: string, partition: number): string => `${topic}-${partition}`;

const placeOf = ({ topic, partition, offset }: GroupRecord): string =>
  `${partitionName(topic, partition)}@${offset}`;

export class Member {
  readonly name: string;
  /** All assignments and revocations, in order. */
  readonly history: MemberEvent[] = [];
  readonly records: GroupRecord[] = [];
  readonly failures: string[] = [];
  readonly #owned = new Set<string>();
  readonly #control: MemberControl;
  readonly #watchers: ((event: MemberEvent) => void)[] = [];

  constructor(name: string, control: MemberControl) {
    this.name = name;
    this.#control = control;
  }

  /** Names of the assigned partitions, sorted. */
  get owned(): readonly string[] {
    return [...this.#owned].sort();
  }

  /** `topic-partition@offset` of all records, in order of arrival. */
  get places(): readonly string[] {
    return this.records.map(placeOf);
  }

  /** True if it has lost partitions or had an error. It may then have rejoined. */
  get wasInterrupted(): boolean {
    return this.failures.length > 0 || this.history.some(({ event }) => event === 'lost');
  }

  /** Commits the offsets of all records that it has read. */
  commit(): Promise<void> {
    return this.#control.commit();
  }

  /** Seeks, in each assigned partition, to the first record at or after `time`. */
  seekToTime(time: number): Promise<void> {
    return this.#control.seekToTime(time);
  }

  async leave(): Promise<void> {
    await this.#control.leave();
    this.#owned.clear();
  }

  /** Calls `watcher` for each event, after this object is updated. */
  watch(watcher: (event: MemberEvent) => void): void {
    this.#watchers.push(watcher);
  }

  receive(event: MemberEvent): void {
    if (event.event === 'records') {
      this.records.push(...event.records);
    } else if (event.event === 'failed') {
      this.failures.push(event.message);
    } else {
      this.history.push(event);
      for (const partition of event.partitions) {
        if (event.event === 'assigned') this.#owned.add(partition);
        else this.#owned.delete(partition);
      }
    }
    for (const watcher of this.#watchers) watcher(event);
  }

  toString(): string {
    const failures = this.failures.length === 0 ? '' : `, failures: ${this.failures.slice(-3).join('; ')}`;
    return `${this.name} owns [${this.owned.join(' ')}], has read ${this.records.length}${failures}`;
  }
}

/** A client with group members. All members run in one process, which can be killed or paused. */
export interface GroupClient extends Client {
  /** True if each member is a separate process. Their events may then arrive in a different order. */
  readonly membersApart: boolean;
  join(options: JoinOptions): Promise<Member>;
  /** Sends SIGKILL. */
  kill(): Promise<void>;
  /** Sends SIGSTOP; `resume` sends SIGCONT. */
  pause(): void;
  resume(): void;
}
