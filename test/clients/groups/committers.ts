// Groups that commit offsets continuously while their broker is killed and restarted. Each one records its acknowledged offsets per
// partition. Raw committers send one commit after another. Real clients read and commit by themselves, and an observer fetches
// their committed offsets, because a client may report a commit as done although it had nothing to send.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientKind } from '../conformance/clients.ts';
import type { GroupClient, Member } from '../conformance/group/member.ts';
import { WireClient } from '../../support/wire/client.ts';

/** After a restart, a client that joins again may have to wait so long until its old member expires. */
const sessionMs = 6_000;
const commitEveryMs = 100;
const observeEveryMs = 20;
const loadPollMs = 10;

export interface Committer {
  readonly groupId: string;
  readonly topic: string;
  /** Offsets per partition that were acknowledged or fetched, in order, since the caller last cleared them. */
  readonly seen: number[][];
  /** Total number of offsets in `seen`, including cleared ones. */
  commits: number;
}

/** Commits one offset after another until the broker is killed. */
export class RawCommitter implements Committer {
  readonly groupId: string;
  readonly topic = 'committed';
  readonly seen: number[][] = [[]];
  commits = 0;
  #sent = 0;

  constructor(groupId: string) {
    this.groupId = groupId;
  }

  async run(bootstrap: string): Promise<void> {
    const client = await WireClient.connect(bootstrap);
    while (await this.#commit(client)) await sleep(2);
    await client.close();
  }

  async #commit(client: WireClient): Promise<boolean> {
    const committedOffset = ++this.#sent;
    const commit = { groupId: this.groupId, topic: this.topic, offsets: [committedOffset], version: 8 };
    const [code] = await client.commit(commit).catch(() => []);
    if (code === undefined) return false;
    if (code === 'NONE') {
      this.seen[0]!.push(committedOffset);
      this.commits++;
    } else assert.equal(code, 'COORDINATOR_LOAD_IN_PROGRESS');
    return true;
  }
}

/** The only member of a group, in a real client that commits by itself and survives restarts of the broker. */
export class ClientCommitter implements Committer {
  readonly groupId: string;
  readonly topic: string;
  readonly seen: number[][] = [[], [], [], []];
  commits = 0;
  readonly member: Member;
  readonly #latest: number[] = [-1, -1, -1, -1];
  readonly #client: GroupClient;

  private constructor(client: GroupClient, member: Member, place: { groupId: string; topic: string }) {
    this.#client = client;
    this.member = member;
    this.groupId = place.groupId;
    this.topic = place.topic;
  }

  static async start(
    kind: ClientKind,
    protocol: 'classic' | 'consumer',
    place: { readonly bootstrap: string; readonly groupId: string; readonly topic: string },
  ): Promise<ClientCommitter> {
    const client = await kind.start(place.bootstrap);
    const { groupId, topic } = place;
    const commits = { autoCommitMs: commitEveryMs, sessionMs };
    const member = await client.join({ groupId, topics: [topic], protocol, ...commits });
    return new ClientCommitter(client, member, place);
  }

  /** Observes the committed offsets until the broker is killed. */
  async run(bootstrap: string): Promise<void> {
    const observer = await WireClient.connect(bootstrap);
    for (;;) {
      const offsets = await committedOffsets(this, observer).catch(() => undefined);
      if (offsets === undefined) break;
      for (const [partition, offset] of offsets.entries()) {
        if (offset === this.#latest[partition]) continue;
        this.#latest[partition] = offset;
        this.seen[partition]!.push(offset);
        this.commits++;
      }
      await sleep(observeEveryMs);
    }
    await observer.close();
  }

  stop(): Promise<void> {
    return this.#client.kill();
  }
}

/** Returns the committed offsets of a group by partition, once the coordinator has loaded it. -1 means none. */
export async function committedOffsets(committer: Committer, client: WireClient): Promise<number[]> {
  for (;;) {
    const offsets = await client.committed(committer.groupId, committer.topic, [...committer.seen.keys()]);
    if (offsets.every((offset) => typeof offset === 'number')) return offsets;
    assert.deepEqual(offsets, ['COORDINATOR_LOAD_IN_PROGRESS']);
    await sleep(loadPollMs);
  }
}
