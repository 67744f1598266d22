/**
 * Sends dead letters back: appends their records to the partitions that they came from.
 *
 * Anyone who may write the dead-letter topic can set its headers. So all reads and writes use the caller's rights, and a record goes only to
 * a topic that the group reads.
 */
import { KafkaClientError } from '../../../client/errors.ts';
import { unchangedRoute } from '../../../client/plan-check.ts';
import type { TopicRoute } from '../../../client/route.ts';
import { shareOffsets } from '../../../client/share/share-offsets.ts';
import type { Logger } from '../../../common/port/logger.ts';
import type { LetterSource, SendBackBody, SentBack } from '../../api/queues.ts';
import { HttpError, problemOf } from '../http/errors.ts';
import { deadLettersListedMax } from '../limits.ts';
import { detached, type FoundRecord } from '../records/batches.ts';
import { checkPartition, startOf } from '../records/cursor.ts';
import { deliver, type PlacedRecord } from '../records/deliver.ts';
import { readRecord } from '../records/page.ts';
import { shownTopicOf } from '../topics/shown-topic.ts';
import { deadLetterTopicOf, type LetterSearch, lettersIn, sourceOf } from './dead-letters.ts';
import { type LetterPlace, marksFor, SentMarks } from './sent-marks.ts';

interface Outgoing {
  readonly letter: LetterPlace;
  readonly route: TopicRoute;
  readonly record: PlacedRecord;
}

const round = { records: 500, bytes: 4 * 1024 * 1024 } as const;
/** The clock of a producer may be this far ahead of that of a broker. */
const clockSkewMs = 60_000;

const isSame = (one: Uint8Array | null, other: Uint8Array | null): boolean =>
  one === null || other === null ? one === other : Buffer.compare(one, other) === 0;

/** The groups whose dead letters are on their way. Two runs at once would not see each other's marks. */
const busyGroups = new Set<string>();

export async function sendBack(search: LetterSearch, body: SendBackBody, logger: Logger): Promise<SentBack> {
  if (!body.once) return sendRanges(search, body, logger);
  const { groupId } = search;
  if (busyGroups.has(groupId))
    throw new HttpError(
      409,
      'Somebody is sending dead letters of this group back. Try again when that is done.',
    );
  busyGroups.add(groupId);
  return sendRanges(search, body, logger).finally(() => busyGroups.delete(groupId));
}

async function sendRanges(search: LetterSearch, body: SendBackBody, logger: Logger): Promise<SentBack> {
  const { cluster, groupId } = search;
  if ((await deadLetterTopicOf(cluster, groupId)) !== body.topic)
    throw new HttpError(409, `${body.topic} is not the dead-letter topic of this group.`);
  const route = await cluster.route(body.topic);
  if (new Set(body.ranges.map(({ partition }) => partition)).size < body.ranges.length)
    throw new HttpError(400, 'A partition has more than one range.');
  for (const { partition } of body.ranges) checkPartition(route, partition);
  const shown = shownTopicOf(
    body.topic,
    body.ranges.find(({ topicId }) => topicId !== undefined)?.topicId,
    body.ranges,
  );
  const ends = body.ranges.map(({ partition, lastOffset }) => ({
    partition,
    offset: BigInt(lastOffset) + 1n,
  }));
  await cluster.retry(() => unchangedRoute(cluster, shown, ends));
  const topics = new Set((await shareOffsets(cluster, groupId)).map(({ topic }) => topic));
  const sender = new LetterSender(search, { topics, markIn: body.once ? route : undefined }, logger);
  const gaps: string[] = [];
  for (const { partition, firstOffset, lastOffset } of body.ranges) {
    const matches = lettersIn(search, {
      route,
      start: startOf(route, { partitions: `${partition}`, offset: firstOffset }),
    });
    for await (const letter of matches.records()) {
      if (letter !== undefined && letter.offset <= BigInt(lastOffset)) await sender.add(letter);
      if ((matches.topic.scanOf(partition).position ?? 0n) > BigInt(lastOffset)) break;
    }
    gaps.push(...matches.gapTexts());
  }
  await sender.flush();
  const { sent, skipped, markProblem, failed, failures } = sender;
  return { sent, skipped, markProblem, failed, failures, gaps };
}

interface SendRules {
  /** The topics that the group reads. */
  readonly topics: ReadonlySet<string>;
  /** The dead-letter topic, if each dead letter may be sent only once. */
  readonly markIn: TopicRoute | undefined;
}

class LetterSender {
  readonly #search: LetterSearch;
  readonly #rules: SendRules;
  readonly #marks: SentMarks | undefined;
  readonly #logger: Logger;
  readonly #routes = new Map<string, Promise<TopicRoute>>();
  readonly #outgoing: Outgoing[] = [];
  #bytes = 0;
  sent = 0;
  skipped = 0;
  markProblem: string | undefined;
  failed = 0;
  readonly failures: SentBack['failures'] = [];

  constructor(search: LetterSearch, rules: SendRules, logger: Logger) {
    this.#search = search;
    this.#rules = rules;
    this.#marks = rules.markIn && new SentMarks(search, rules.markIn);
    this.#logger = logger;
  }

  async add(letter: FoundRecord): Promise<void> {
    try {
      if (await this.#isMarked(letter)) {
        this.skipped++;
        return;
      }
      const source = sourceOf(letter);
      if (source === undefined)
        throw new HttpError(422, 'Its headers do not name a topic, a partition and an offset.');
      const route = await this.#routeOf(source);
      const { key, value, headers, sizeBytes } = detached(await this.#originalOf(letter, route, source));
      const record = { key, value, headers, timestamp: Date.now(), partition: source.partition };
      const { partition, offset, timestamp } = letter;
      this.#outgoing.push({ letter: { partition, offset, timestamp }, route, record });
      this.#bytes += sizeBytes;
    } catch (error) {
      this.#fail(letter, this.#reasonOf(error));
    }
    if (this.#outgoing.length >= round.records || this.#bytes >= round.bytes) await this.flush();
  }

  async flush(): Promise<void> {
    this.#bytes = 0;
    const { cluster } = this.#search;
    const delivered: LetterPlace[] = [];
    for (const [route, all] of Map.groupBy(this.#outgoing.splice(0), (one) => one.route)) {
      const reasons = await deliver(
        { cluster, route, logger: this.#logger },
        all.map(({ record }) => record),
      ).then(
        ({ results }) => results.map(({ error }) => error?.detail),
        (error: unknown) => all.map(() => this.#reasonOf(error)),
      );
      for (const [at, reason] of reasons.entries()) {
        if (reason === undefined) delivered.push(all[at]!.letter);
        else this.#fail(all[at]!.letter, reason);
      }
    }
    this.sent += delivered.length;
    await this.#mark(delivered);
    // A leader may change during a long run.
    this.#routes.clear();
  }

  async #isMarked(letter: LetterPlace): Promise<boolean> {
    if ((await this.#marks?.sentAtMs(letter)) !== undefined) return true;
    const gap = this.#marks?.gaps[0];
    if (gap === undefined) return false;
    throw new HttpError(503, `It is not known whether it was sent back before. ${gap}`);
  }

  /** The mark follows the records. So a failure in between can send a dead letter twice, but never hides one that was not sent. */
  async #mark(letters: readonly LetterPlace[]): Promise<void> {
    const { markIn } = this.#rules;
    if (markIn === undefined || letters.length === 0) return;
    const { cluster, groupId } = this.#search;
    try {
      const route = await cluster.route(markIn.topic);
      const { results } = await deliver({ cluster, route, logger: this.#logger }, marksFor(groupId, letters));
      this.markProblem ??= results.find(({ error }) => error !== undefined)?.error?.detail;
    } catch (error) {
      this.markProblem ??= this.#reasonOf(error);
    }
  }

  async #routeOf({ topic, partition }: LetterSource): Promise<TopicRoute> {
    if (!this.#rules.topics.has(topic))
      throw new HttpError(422, `It names the topic ${topic}, which this group does not read.`);
    const pending = this.#routes.get(topic) ?? this.#search.cluster.route(topic);
    this.#routes.set(topic, pending);
    const route = await pending;
    checkPartition(route, partition);
    return route;
  }

  /** A copy has only the key and the value. So the record in the source topic is better, as long as it is the same one. */
  async #originalOf(letter: FoundRecord, route: TopicRoute, source: LetterSource): Promise<FoundRecord> {
    const hasCopy = letter.key !== null || letter.value !== null;
    const { cluster, signal } = this.#search;
    const found = await readRecord({ cluster, route, signal }, source).catch((error: unknown) => {
      const { status, detail } = problemOf(error, this.#logger, 'GET /topics/:topic/records');
      if (status !== 403 && status !== 404) throw error;
      if (!hasCopy) throw new HttpError(status, `It has no copy of its record. ${detail}`);
    });
    if (found?.transaction === 'aborted' || found?.transaction === 'open')
      throw new HttpError(422, `Its record belongs to an ${found.transaction} transaction.`);
    if (hasCopy)
      return found && isSame(found.key, letter.key) && isSame(found.value, letter.value)
        ? found
        : { ...letter, headers: [] };
    if (found!.timestamp > letter.timestamp + clockSkewMs)
      throw new HttpError(
        422,
        'It has no copy, and the record at its offset is newer. The topic may have been created again.',
      );
    return found!;
  }

  #reasonOf(error: unknown): string {
    if (!(error instanceof HttpError || error instanceof KafkaClientError)) throw error;
    return problemOf(error, this.#logger, 'POST /groups/:group/dead-letters/send-back').detail;
  }

  #fail({ partition, offset }: LetterPlace, reason: string): void {
    if (this.failed++ < deadLettersListedMax)
      this.failures.push({ partition, offset: String(offset), reason });
  }
}
