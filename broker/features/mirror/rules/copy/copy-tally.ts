// Counts what this broker has copied for each mirror, for its metrics. The counts outlast the leaders that have copied.

export interface CopiedAmount {
  readonly records: number;
  readonly bytes: number;
}

export class CopyTally {
  readonly #amounts = new Map<string, CopiedAmount>();

  add(mirror: string, records: number, bytes: number): void {
    const before = this.#amounts.get(mirror) ?? { records: 0, bytes: 0 };
    this.#amounts.set(mirror, { records: before.records + records, bytes: before.bytes + bytes });
  }

  of(mirror: string): CopiedAmount | undefined {
    return this.#amounts.get(mirror);
  }

  /** Forgets the mirrors that were deleted. */
  keepOnly(exists: (mirror: string) => boolean): void {
    for (const mirror of this.#amounts.keys()) if (!exists(mirror)) this.#amounts.delete(mirror);
  }
}
