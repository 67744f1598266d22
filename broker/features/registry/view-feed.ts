// Keeps the view of this broker up to date. It reads pages from the leader of `_schemas`, which may be this broker. While no leader
// answers, it reads the own replica, if there is one.
//
// A view cannot take records back. So a new view is built from the start of the log if the log has lost records, if compaction may have
// removed an unread tombstone, or if the topic was replaced. The old view serves its ids until the new one has reached the end of the log.

import type { BrokerId, TopicId } from '../../../common/base/brand.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type {
  FetchSchemasRequest,
  FetchSchemasResponse,
} from '../../../common/protocol/generated/fetch-schemas.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import { schemasTopicName } from '../../core/metadata/feature-records/schemas-topic.ts';
import type { ReplicaPages } from './replica-pages.ts';
import { type ViewPorts, SchemasView } from './schemas-view.ts';
import { isSamePlace, type LedPlace, placeOf } from './topic-place.ts';
import type { RegistryWaits } from './waits.ts';
import type { LogMemory } from '../../budget/stored-memory.ts';

export interface ViewFeedOptions {
  readonly ports: ViewPorts;
  readonly memory: LogMemory;
  readonly image: () => MetadataImage;
  readonly pages: ReplicaPages;
  readonly waits: RegistryWaits;
  /** Never rejects. */
  readonly ask: (leader: BrokerId, request: FetchSchemasRequest) => Promise<FetchSchemasResponse>;
}

/** Back-off after a failed read. A change of the metadata ends it early. */
const retryMs = 500;
/** A wait that only a change ends is repeated after this time. */
const idleMs = 3_600_000;

export class ViewFeed {
  readonly #options: ViewFeedOptions;
  /** The view that requests use. Undefined until the first one of the topic is complete. */
  served: SchemasView | undefined;
  /** The view that gets the next page. It differs from `served` during a load. */
  #fed: SchemasView | undefined;
  /** The reason why the last read from the leader has failed. */
  problem: string | undefined;
  /** Loads after the first one. */
  rebuilds = 0;
  /** True if `hurry` has asked to end the back-off. */
  #isAwaited = false;

  constructor(options: ViewFeedOptions) {
    this.#options = options;
  }

  get isLoading(): boolean {
    return this.served === undefined || this.served !== this.#fed;
  }

  /** Returns the view if the leader of this place has confirmed it, and it has all records below `endOffset`. */
  viewAt({ topicId, leaderEpoch }: LedPlace, endOffset: number): SchemasView | undefined {
    const view = this.served;
    if (this.isLoading || view?.topicId !== topicId) return undefined;
    return view.confirmedEpoch >= leaderEpoch && view.nextOffset >= endOffset ? view : undefined;
  }

  /** The leader has just answered a request, so a back-off can end. */
  hurry(): void {
    this.#isAwaited = true;
    this.#options.waits.wake();
  }

  /** Resolves when the broker stops, after the last read. */
  async run(): Promise<void> {
    const { ports, image, waits } = this.#options;
    while (!waits.isStopped) {
      const before = image();
      const topicId = this.#topicId();
      if (this.#fed === undefined || this.#fed.topicId !== topicId) {
        this.#fed = new SchemasView(ports, topicId);
        this.served = topicId === undefined ? this.#fed : undefined;
        this.problem = undefined;
        this.#charge();
        waits.wake();
      }
      if (topicId === undefined) {
        await waits.until(() => this.#topicId() !== undefined, waits.deadlineIn(idleMs));
        continue;
      }
      const place = placeOf(before);
      if (place.kind === 'led' && (await this.#readLeader(place))) continue;
      this.#isAwaited = false;
      await this.#readOwnReplica(topicId);
      await waits.until(() => this.#isAwaited || image() !== before, waits.deadlineIn(retryMs));
    }
  }

  #topicId(): TopicId | undefined {
    return this.#options.image().topics.visibleByName.get(schemasTopicName)?.id;
  }

  /** Returns false if the read has failed, so that a back-off follows. A change of the leader or a rebuild of the view is no failure. */
  async #readLeader(place: LedPlace): Promise<boolean> {
    const { image, waits, ask } = this.#options;
    const view = this.#fed!;
    let page: FetchSchemasResponse | undefined;
    void ask(place.leader, requestOf(view, place.topicId)).then((response) => {
      page = response;
      waits.wake();
    });
    // A leader that was cut off answers only with a timeout, long after its successor was elected.
    await waits.until(
      () => page !== undefined || !isSamePlace(place, placeOf(image())),
      waits.deadlineIn(idleMs),
    );
    if (page === undefined) return true;
    if (page.errorCode === errorCode.OFFSET_OUT_OF_RANGE && view.nextOffset > 0) {
      // The answer of a former leader proves nothing about records that its successor has sent.
      if (page.leaderEpoch < view.confirmedEpoch) return false;
      this.#rebuild('the log has lost records');
      return true;
    }
    this.problem = page.errorCode === errorCode.NONE ? undefined : (page.errorMessage ?? undefined);
    if (page.errorCode !== errorCode.NONE) return false;
    if (!this.#hasRoom(view, page)) return false;
    await this.#take(view, page);
    return true;
  }

  async #readOwnReplica(topicId: TopicId): Promise<void> {
    const { pages, waits } = this.#options;
    while (!waits.isStopped) {
      const view = this.#fed!;
      const page = await pages.read(requestOf(view, topicId));
      if (page.errorCode !== errorCode.NONE || page.nextOffset <= view.nextOffset) return;
      if (!this.#hasRoom(view, page)) return;
      await this.#take(view, page);
    }
  }

  async #take(view: SchemasView, page: FetchSchemasResponse): Promise<void> {
    if (view.mayMissTombstone(page)) return this.#rebuild('compaction has removed unread records');
    await view.take(page);
    // A page of the own replica has no leader epoch. So the view is unconfirmed until a leader sends the next page.
    view.confirmedEpoch = page.leaderEpoch;
    if (view.nextOffset >= page.endOffset) this.served = view;
    this.#charge();
    this.#options.waits.wake();
  }

  #charge(): void {
    const { memory } = this.#options;
    const oldBytes = this.isLoading ? (this.served?.state.bytes ?? 0) : 0;
    memory.resize('', this.#fed!.state.bytes + oldBytes - memory.bytes);
    memory.isServing = !this.isLoading;
  }

  /** Stops the view before it exhausts the heap. The broker then serves everything else. */
  #hasRoom(view: SchemasView, { endOffset }: FetchSchemasResponse): boolean {
    const problem = this.#options.memory.loadProblem(view.nextOffset / endOffset);
    if (problem === undefined) return true;
    this.problem = `The registry cannot load the topic ${schemasTopicName}: ${problem}.`;
    // The next attempt can use the memory of an old view.
    if (this.isLoading) this.served = undefined;
    this.#charge();
    return false;
  }

  #rebuild(reason: string): void {
    const { ports } = this.#options;
    ports.logger.info('the schema registry loads its topic again', { reason });
    this.rebuilds++;
    this.#fed = new SchemasView(ports, this.#fed!.topicId);
  }
}

const requestOf = (view: SchemasView, topicId: TopicId): FetchSchemasRequest => ({
  topicId,
  offset: view.nextOffset,
  lastEpoch: view.lastEpoch,
  knownLeaderEpoch: view.confirmedEpoch,
});
