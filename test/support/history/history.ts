/**
 * Collects the acknowledgements of writers and the polls of readers, and checks whether all of them fit one log per partition. A
 * value is a record, identified by its writer and its sequence; writers number their records in the order of sending. The events of
 * one writer or reader must be reported in the order in which they happened. No order between different ones is assumed. Invariant:
 * memory grows by a few words per record. All anomalies are counted, but only the first ones are kept.
 */
import assert from 'node:assert/strict';

export type AnomalyKind =
  | 'inconsistent-offset'
  | 'duplicate'
  | 'lost-write'
  | 'unseen'
  | 'refused-read'
  | 'altered-record'
  | 'nonmonotonic-poll'
  | 'poll-skip'
  | 'nonmonotonic-send'
  | 'high-watermark-regression'
  | 'log-start-regression';

export interface Anomaly {
  readonly kind: AnomalyKind;
  readonly partition: string;
  readonly detail: string;
}

export interface Value {
  readonly writer: string;
  readonly sequence: number;
}

export interface Placed extends Value {
  readonly partition: string;
  readonly offset: number;
}

export interface Polled extends Placed {
  /** True if every byte is as the writer sent it. */
  readonly intact: boolean;
}

const anomaliesKept = 50;
/** A value is stored as one number: the index of its writer, and its sequence in the lower 40 bits. */
const sequencesMax = 2 ** 40;

interface Skip {
  readonly reader: string;
  readonly from: number;
  readonly to: number;
}

/** The log of one partition, as far as the events describe it. */
class PartitionHistory {
  /** The value at each offset that was acknowledged or polled. */
  readonly values = new Map<number, number>();
  readonly places = new Map<number, number>();
  readonly acknowledged = new Map<string, [sequence: number, offset: number][]>();
  /** Acknowledged without an offset. */
  readonly unplaced: Value[] = [];
  readonly refused = new Set<number>();
  readonly lastPolled = new Map<string, number>();
  readonly highWatermarks = new Map<string, number>();
  readonly logStarts = new Map<string, number>();
  readonly skips: Skip[] = [];
  logStartOffset = 0;
}

export interface HistoryOptions {
  /** True if no value of this writer may appear twice. */
  readonly exactlyOnce: (writer: string) => boolean;
}

export class History {
  readonly #options: HistoryOptions;
  readonly #partitions = new Map<string, PartitionHistory>();
  readonly #writers = new Map<string, number>();
  readonly #anomalies: Anomaly[] = [];
  /** Offsets that the final reader polled, by partition. */
  readonly #finalOffsets = new Map<string, Set<number>>();
  /** The reader that polls the whole log (`readThrough`). */
  #finalReader: string | undefined;
  /** By partition, the offset from which on acknowledged records may be missing in the log that the final reader polls. */
  #until: ReadonlyMap<string, number> = new Map();
  /** Number of all anomalies, including those that are not kept. */
  anomalies = 0;
  acknowledgements = 0;

  constructor(options: HistoryOptions) {
    this.#options = options;
  }

  /** The anomalies so far, up to the limit. */
  get found(): readonly Anomaly[] {
    return this.#anomalies;
  }

  /** A writer got an acknowledgement with the offset of its value. */
  acknowledged(placed: Placed): void {
    const partition = this.#partition(placed.partition);
    this.acknowledgements++;
    const own = partition.acknowledged.get(placed.writer) ?? [];
    own.push([placed.sequence, placed.offset]);
    partition.acknowledged.set(placed.writer, own);
    this.#place(partition, placed, `acknowledged to ${placed.writer}`);
  }

  /** A writer got an acknowledgement without an offset. librdkafka does this for a failed batch when a later one succeeds. */
  acknowledgedSomewhere(value: Value & { readonly partition: string }): void {
    this.#partition(value.partition).unplaced.push(value);
  }

  /** A writer got a definite rejection: its value must not be in the log. */
  refused(value: Value & { readonly partition: string }): void {
    this.#partition(value.partition).refused.add(this.#codeOf(value));
  }

  /** A reader polled a value. Its offsets in a partition must be consecutive, unless `reassigned` was called in between. */
  polled(reader: string, polled: Polled): void {
    const partition = this.#partition(polled.partition);
    const { offset } = polled;
    const name = `${polled.writer}/${polled.sequence}`;
    if (!polled.intact) this.#report('altered-record', polled.partition, `${name} at ${offset}`);
    if (partition.refused.has(this.#codeOf(polled)))
      this.#report('refused-read', polled.partition, `${name} at ${offset}, rejected before`);
    const last = partition.lastPolled.get(reader);
    if (last !== undefined && offset <= last) {
      this.#report('nonmonotonic-poll', polled.partition, `${reader} got ${offset} after ${last}`);
    } else if (last !== undefined && offset > last + 1) {
      partition.skips.push({ reader, from: last + 1, to: offset });
    }
    partition.lastPolled.set(reader, offset);
    this.#place(partition, polled, `polled by ${reader}`);
    if (reader === this.#finalReader) this.#finalOffsets.get(polled.partition)?.add(offset);
  }

  /** The reader was reassigned: its next poll need not follow its last one. */
  reassigned(reader: string): void {
    for (const partition of this.#partitions.values()) partition.lastPolled.delete(reader);
  }

  /** An observer saw this high watermark. */
  sawHighWatermark(observer: string, partition: string, offset: number): void {
    const { highWatermarks } = this.#partition(partition);
    const before = highWatermarks.get(observer) ?? 0;
    if (offset < before)
      this.#report('high-watermark-regression', partition, `${observer} saw ${offset} after ${before}`);
    highWatermarks.set(observer, offset);
  }

  /** An observer saw this log start offset. From now on, records below it may be missing. */
  sawLogStart(observer: string, partition: string, offset: number): void {
    const known = this.#partition(partition);
    const before = known.logStarts.get(observer) ?? 0;
    if (offset < before)
      this.#report('log-start-regression', partition, `${observer} saw ${offset} after ${before}`);
    known.logStarts.set(observer, offset);
    known.logStartOffset = Math.max(known.logStartOffset, offset);
  }

  /** The offset that a reader polled last; -1 before its first poll. */
  lastPolled(reader: string, partition: string): number {
    return this.#partition(partition).lastPolled.get(reader) ?? -1;
  }

  /** By partition, the highest acknowledged offset plus one. */
  acknowledgedUntil(): ReadonlyMap<string, number> {
    const ends = [...this.#partitions].map(([name, { acknowledged }]) => {
      const offsets = [...acknowledged.values()].flat().map(([, offset]) => offset);
      return [name, offsets.reduce((end, offset) => Math.max(end, offset + 1), 0)] as const;
    });
    return new Map(ends);
  }

  /**
   * From now on, the polls of `reader` are the whole log, from its start to its end. If the log is from an earlier time, `until`
   * has an offset for each partition: acknowledged records from there on may be missing.
   */
  expectWholeLog(reader: string, until: ReadonlyMap<string, number> = new Map()): void {
    this.reassigned(reader);
    this.#finalReader = reader;
    this.#until = until;
    this.#finalOffsets.clear();
    for (const name of this.#partitions.keys()) this.#finalOffsets.set(name, new Set());
  }

  /** Checks everything and returns the anomalies, up to the limit. A reader must have read all partitions before. */
  check(): readonly Anomaly[] {
    assert(this.#finalReader !== undefined, 'check() needs a reader that has read the whole log');
    for (const [name, partition] of this.#partitions) {
      this.#placeUnplaced(name, partition);
      this.#checkSkips(name, partition);
      this.#checkOrder(name, partition);
      this.#checkLosses(name, partition);
    }
    return this.#anomalies;
  }

  /** Their offsets are those at which readers have found them. Without one, only a complete log proves a loss. */
  #placeUnplaced(name: string, partition: PartitionHistory): void {
    const isComplete = partition.logStartOffset === 0 && !this.#until.has(name);
    for (const value of partition.unplaced.splice(0)) {
      const offset = partition.places.get(this.#codeOf(value));
      if (offset !== undefined) this.acknowledged({ ...value, partition: name, offset });
      else if (isComplete)
        this.#report('lost-write', name, `${value.writer}/${value.sequence} was acknowledged`);
    }
  }

  #checkSkips(name: string, partition: PartitionHistory): void {
    for (const { reader, from, to } of partition.skips) {
      if (to > partition.logStartOffset) this.#report('poll-skip', name, `${reader} from ${from} to ${to}`);
    }
    partition.skips.length = 0;
  }

  #checkOrder(name: string, partition: PartitionHistory): void {
    for (const [writer, own] of partition.acknowledged) {
      const inOrder = own.toSorted(([left], [right]) => left - right);
      for (let index = 1; index < inOrder.length; index++) {
        const [sequence, offset] = inOrder[index] ?? [0, 0];
        const [earlier, earlierOffset] = inOrder[index - 1] ?? [0, 0];
        if (offset > earlierOffset) continue;
        const detail = `${writer} sent ${sequence} after ${earlier}, got ${offset} after ${earlierOffset}`;
        this.#report('nonmonotonic-send', name, detail);
      }
    }
  }

  #checkLosses(name: string, partition: PartitionHistory): void {
    const polledOffsets = this.#finalOffsets.get(name) ?? new Set();
    const highest = partition.lastPolled.get(this.#finalReader ?? '') ?? -1;
    const end = this.#until.get(name) ?? Infinity;
    for (const [writer, own] of partition.acknowledged) {
      for (const [sequence, offset] of own) {
        if (offset < partition.logStartOffset || offset >= end || polledOffsets.has(offset)) continue;
        const kind = offset < highest ? 'lost-write' : 'unseen';
        this.#report(kind, name, `${writer}/${sequence} was acknowledged at ${offset}; read to ${highest}`);
      }
    }
  }

  #place(partition: PartitionHistory, placed: Placed, how: string): void {
    const code = this.#codeOf(placed);
    const { offset } = placed;
    const there = partition.values.get(offset);
    const name = `${placed.writer}/${placed.sequence}`;
    if (there === undefined) partition.values.set(offset, code);
    else if (there !== code) {
      const detail = `${offset} is ${this.#nameOf(there)}, then ${name} ${how}`;
      this.#report('inconsistent-offset', placed.partition, detail);
    }
    const place = partition.places.get(code);
    if (place === undefined) partition.places.set(code, offset);
    else if (place !== offset && this.#options.exactlyOnce(placed.writer))
      this.#report('duplicate', placed.partition, `${name} is at ${place}, then at ${offset} ${how}`);
  }

  #partition(name: string): PartitionHistory {
    let partition = this.#partitions.get(name);
    if (partition === undefined) {
      partition = new PartitionHistory();
      this.#partitions.set(name, partition);
      this.#finalOffsets.set(name, new Set());
    }
    return partition;
  }

  #codeOf({ writer, sequence }: Value): number {
    let place = this.#writers.get(writer);
    if (place === undefined) {
      place = this.#writers.size;
      this.#writers.set(writer, place);
    }
    return place * sequencesMax + sequence;
  }

  #nameOf(code: number): string {
    const writer = [...this.#writers.keys()][Math.floor(code / sequencesMax)];
    return `${writer}/${code % sequencesMax}`;
  }

  #report(kind: AnomalyKind, partition: string, detail: string): void {
    this.anomalies++;
    if (this.#anomalies.length < anomaliesKept) this.#anomalies.push({ kind, partition, detail });
  }
}
