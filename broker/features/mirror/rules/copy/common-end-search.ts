// The results of a comparison between a local log and its source partition, and the binary search for the offset at which the two part.

export interface ComparedRange {
  readonly start: number;
  readonly end: number;
}

export interface CommonEnd {
  /** The two logs agree below this offset. Undefined if nothing shows that they agree anywhere. */
  readonly equalEnd: number | undefined;
  readonly hasCommonRecord: boolean;
  /** The lowest offset that was found to have different records. `text` says how they differ, without their bytes. OLD is the source. */
  readonly difference: { readonly offset: number; readonly text: string } | undefined;
}

export interface ComparedOffset {
  readonly offset: number;
  /** Undefined if the records are equal. */
  readonly text: string | undefined;
}

export const nothingCommon: CommonEnd = {
  equalEnd: undefined,
  hasCommonRecord: false,
  difference: undefined,
};

export const afterCompared = (known: CommonEnd, { offset, text }: ComparedOffset): CommonEnd =>
  text === undefined
    ? { ...known, equalEnd: offset + 1, hasCommonRecord: true }
    : { ...known, difference: { offset, text } };

/** A binary search. It assumes that two logs which differ at one offset differ at all later ones. */
export class Bisection {
  /** The offsets from `#start` up to `#end` are undecided. */
  #start: number;
  #end: number;
  #probeStart: number;
  #found: CommonEnd;

  /** `known` is the result for the offsets below the range. */
  constructor({ start, end }: ComparedRange, known: CommonEnd) {
    this.#start = start;
    this.#end = end;
    // The logs usually agree up to the end, so the last offset comes first.
    this.#probeStart = end - 1;
    this.#found = known;
  }

  get isDone(): boolean {
    return this.#start >= this.#end;
  }

  get found(): CommonEnd {
    return this.#found;
  }

  /** The caller compares the first offset of this range at which both logs have a record. */
  get probe(): ComparedRange {
    return { start: this.#probeStart, end: this.#end };
  }

  /** `compared` is undefined if the probe has no such offset. */
  onProbed(compared: ComparedOffset | undefined): void {
    if (compared !== undefined) this.#found = afterCompared(this.#found, compared);
    if (compared !== undefined && compared.text === undefined) this.#start = compared.offset + 1;
    else this.#end = this.#probeStart;
    this.#probeStart = this.#start + Math.floor((this.#end - this.#start) / 2);
  }
}
