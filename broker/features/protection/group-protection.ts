// Protects the groups that read a topic from silent loss: when the topic gets more partitions, and when its records expire.
//
// See `docs/internals/protection.md`.

import { listedCount } from '../../core/metadata/feature-records/fold.ts';
import { announce, type AnnounceResult } from './announcements.ts';
import type { RetentionPolicy } from '../../host/background-work.ts';
import { BrokerCalls, type BrokerCallsOptions } from '../../host/broker-calls.ts';
import { ExpiryAnnouncer } from './expiry-announcer.ts';
import { OrderBarriers } from './order-barriers.ts';
import type { ReaderDependencies } from './reader-dependencies.ts';
import { RetentionDecisions } from './retention-decisions.ts';
import { RetentionWatch } from './retention-watch.ts';

const retryMs = 200;

export class GroupProtection {
  readonly dependencies: ReaderDependencies;
  readonly watch: RetentionWatch;
  readonly decisions: RetentionDecisions;
  readonly barriers: OrderBarriers;
  readonly retention: RetentionPolicy;
  /** Samples may read from the disk, so they have connections of their own. */
  readonly #sampleCalls: BrokerCalls;

  constructor(
    options: Omit<ReaderDependencies, 'calls'>,
    peersFor: (clientId: string) => BrokerCallsOptions['peers'],
  ) {
    this.dependencies = {
      ...options,
      calls: new BrokerCalls({ ...options, peers: peersFor('announcements') }),
    };
    this.#sampleCalls = new BrokerCalls({ ...options, peers: peersFor('backlogs') });
    this.watch = new RetentionWatch({ ...options, calls: this.#sampleCalls });
    this.barriers = new OrderBarriers({ ...options, calls: this.#sampleCalls });
    this.decisions = new RetentionDecisions(this.dependencies, new ExpiryAnnouncer(this.dependencies));
    this.retention = {
      calls: this.dependencies.calls,
      decideStarts: (housekeeping) => this.decisions.decide(housekeeping),
      sampleBacklogs: () => this.watch.refreshAll(),
    };
  }

  /** Gives all groups of these topics offsets for the new partitions. It retries for `waitMs`. */
  async prepareGrowth(
    topics: readonly { readonly name: string; readonly count: number }[],
    waitMs: number,
  ): Promise<AnnounceResult> {
    const { metadata, clock, tasks, logger } = this.dependencies;
    const endMs = clock.monotonic() + waitMs;
    for (;;) {
      const growths = topics.flatMap(({ name, count: to }) => {
        const topic = metadata.image().topics.visibleByName.get(name);
        return topic === undefined ? [] : [{ topicId: topic.id, from: Math.min(listedCount(topic), to), to }];
      });
      const result: AnnounceResult =
        growths.length < topics.length
          ? { kind: 'unavailable', reason: 'this broker does not know the topic' }
          : await announce(this.dependencies, { growths, expiries: [] });
      if (result.kind === 'stored') return result;
      if (clock.monotonic() >= endMs || !(await tasks.sleep(retryMs))) {
        logger.warn('a topic cannot get more partitions yet', {
          topic: topics[0]?.name,
          reason: result.reason,
        });
        return result;
      }
    }
  }

  close(): void {
    this.#sampleCalls.close();
    this.dependencies.calls.close();
  }
}
