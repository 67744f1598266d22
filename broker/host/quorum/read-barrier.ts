// Waits until this node has applied all metadata that another node may have shown to a client. It is like Raft's read index: the node
// asks the leader of the quorum for the end of its log, and waits for that offset.
//
// The wait is limited. A broker without a controller must still serve, with the metadata that it has.

import { metadataTopicName } from '../../core/metadata/topic-name.ts';
import { PeerError } from '../../../common/peer/peer-connection.ts';
import type { Tasks } from '../../../common/flow/tasks.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { describeQuorumApi } from '../../../common/protocol/generated/describe-quorum.ts';
import { ControllerChannel, type ControllerChannelOptions } from '../controller/controller-channel.ts';
import { ProposalError } from '../controller/controller-gate.ts';
import type { QuorumMetadata } from './quorum-metadata.ts';

/** Longer than a slow sync, and much shorter than the request timeouts of clients. */
const waitMsMax = 2_000;
const checkMs = 10;

export class ReadBarrier {
  readonly #ports: ControllerChannelOptions['ports'];
  readonly #tasks: Tasks;
  readonly #quorum: QuorumMetadata;
  readonly #channel: ControllerChannel;
  /** A round reads the end offset of the leader, and waits for it. Only one runs at a time. */
  #lastRound: Promise<void> = Promise.resolve();
  /** New callers share the next round, because the offset of the running one may be stale. */
  #nextRound: Promise<void> | undefined;

  constructor(ports: ControllerChannelOptions['ports'], tasks: Tasks, quorum: QuorumMetadata) {
    this.#ports = ports;
    this.#tasks = tasks;
    this.#quorum = quorum;
    this.#channel = new ControllerChannel({
      ports,
      tasks,
      active: quorum,
      clientId: String(quorum.node.self.id),
      timeoutMs: waitMsMax,
      repeatMs: waitMsMax,
    });
  }

  /** Resolves when the image has all records that were committed before this call. Gives up after `limitMs`, and when its tasks stop. */
  async catchUp(limitMs: number = waitMsMax): Promise<void> {
    this.#nextRound ??= this.#lastRound.then(() => {
      this.#nextRound = undefined;
      return this.#round();
    });
    // An error belongs to the callers of its round, and must not end later rounds.
    this.#lastRound = this.#nextRound.catch(() => undefined);
    await this.#tasks.withTimeout(this.#nextRound, Math.min(limitMs, waitMsMax));
  }

  async #round(): Promise<void> {
    const { clock } = this.#ports;
    const deadline = clock.monotonic() + waitMsMax;
    const endOffset = await this.#leaderEndOffset();
    while (this.#quorum.appliedOffset < endOffset && clock.monotonic() < deadline)
      if (!(await this.#tasks.sleep(checkMs))) return;
  }

  /** Returns 0 if no leader answers. The high watermark is not used, because it can be stale after an election. */
  async #leaderEndOffset(): Promise<number> {
    if (this.#quorum.isHere) return this.#quorum.log.endOffset;
    try {
      const { topics } = await this.#channel.call(describeQuorumApi, {
        request: { topics: [{ topicName: metadataTopicName, partitions: [{ partitionIndex: 0 }] }] },
        codeOf: ({ errorCode: code }) =>
          code === errorCode.NOT_LEADER_OR_FOLLOWER ? errorCode.NOT_CONTROLLER : code,
        isRepeatable: true,
      });
      const voters = topics[0]?.partitions[0]?.currentVoters ?? [];
      return Math.max(0, ...voters.map(({ logEndOffset }) => logEndOffset));
    } catch (error) {
      if (error instanceof ProposalError || error instanceof PeerError) return 0;
      throw error;
    }
  }

  close(): void {
    this.#channel.close();
  }
}
