/**
 * The model of the schema registry. It follows the committed records of `_schemas` in the ledger, and checks each new one at its place in
 * the log. It keeps the contents after each batch, so a client can compare a response with all contents that its request has overlapped.
 * It also remembers the schema of each id for ever, across all losses of records.
 */
import { Violation } from '../../../support/violation.ts';
import type { PartitionHistory } from '../model/partition-history.ts';
import type { WrittenRecord } from '../model/written-records.ts';
import type { Fixture } from '../fixture.ts';
import { idKey, RegistryContents, type Version, versionIn } from './registry-contents.ts';
import { contextOf, isImported, meaningOf, type SchemaBody } from './sample-schemas.ts';

export class RegistryModel {
  readonly history: PartitionHistory;
  readonly #fixture: Pick<Fixture, 'count'>;
  readonly #timeline: RegistryContents[] = [new RegistryContents()];
  /** By `idKey`. Only an import can add a second meaning. */
  readonly #meanings = new Map<string, Set<string>>();
  /** The subjects that each id has ever had, by `idKey`. */
  readonly #subjects = new Map<string, Set<string>>();
  readonly #highestIds = new Map<string, number>();
  readonly #noted = new Set<WrittenRecord>();
  /** The ledger begins a new list after each loss and each unclean election. */
  #records: readonly (WrittenRecord | undefined)[];
  #applied = 0;

  constructor(fixture: Pick<Fixture, 'count'>, history: PartitionHistory) {
    this.#fixture = fixture;
    this.history = history;
    this.#records = history.records;
  }

  get contents(): RegistryContents {
    return this.#timeline.at(-1)!;
  }

  /** The present place in the timeline. */
  get moment(): number {
    return this.#timeline.length - 1;
  }

  /** All contents from that moment until now. */
  since(moment: number): readonly RegistryContents[] {
    return this.#timeline.slice(moment);
  }

  /** Includes the ids that are deleted or lost. */
  highestId(context: string): number {
    return this.#highestIds.get(context) ?? 0;
  }

  /** Call it after each event, when the ledger has seen it. */
  check(): void {
    const { records } = this.history;
    if (records === this.#records && records.length === this.#applied) return;
    const isReplay = records !== this.#records;
    const last = this.#applied - 1;
    if (records[last] !== this.#records[last]) this.#fixture.count('lost records of the registry');
    let contents = new RegistryContents(isReplay ? undefined : this.contents);
    this.#records = records;
    for (const record of this.#records.slice(isReplay ? 0 : this.#applied)) {
      if (record === undefined) continue;
      const version = versionIn(record.key!, record.value);
      if (version !== undefined && !this.#noted.has(record)) {
        this.#note(record, version, contents);
        if (!version.deleted) contents.checkNewVersion(version);
      }
      contents.apply(record.key!, record.value);
      if (isReplay || record.offset !== record.batch.lastOffset) continue;
      contents.checkReferences();
      this.#timeline.push(contents);
      contents = new RegistryContents(contents);
    }
    if (isReplay) this.#timeline.push(contents);
    this.#applied = records.length;
  }

  /** A client has learned that the id has this schema. */
  checkMeaning(subject: string, id: number, body: SchemaBody): void {
    const key = idKey(subject, id);
    if (this.#meanings.get(key)?.has(meaningOf(body)) !== true) this.noteFormerLeaders();
    const meanings = this.#meanings.get(key);
    if (meanings === undefined) throw new Violation(`a client has the id ${key}, which was never committed`);
    if (!meanings.has(meaningOf(body)))
      throw new Violation(
        `a client has the id ${key} for ${meaningOf(body)}, but it is ${[...meanings].join()}`,
      );
  }

  hasEverHad(subject: string, id: number): boolean {
    const knows = (): boolean => this.#subjects.get(idKey(subject, id))?.has(subject) === true;
    if (!knows()) this.noteFormerLeaders();
    return knows();
  }

  /** A leader that has not learned of an unclean election commits records outside of the history. Their ids count too. */
  noteFormerLeaders(): void {
    for (const record of this.history.written.all()) {
      if (record.committedAtMs === undefined || this.#noted.has(record)) continue;
      const version = versionIn(record.key!, record.value);
      if (version !== undefined) this.#note(record, version, undefined);
    }
  }

  /** `before` are the contents before the record, if it is in the history. */
  #note(record: WrittenRecord, version: Version, before: RegistryContents | undefined): void {
    const { subject, id } = version;
    const context = contextOf(subject);
    const key = idKey(subject, id);
    const meanings = this.#meanings.get(key) ?? new Set();
    const meaning = meaningOf(version);
    // The registry does not remember the schema of an id that is permanently deleted or lost, so an import may choose that id.
    const mayReplace = isImported(version) && before?.withId(context, id) === undefined;
    if (meanings.size > 0 && !meanings.has(meaning) && !mayReplace)
      throw new Violation(`the id ${key} is given twice: to ${[...meanings].join()} and to ${meaning}`);
    this.#noted.add(record);
    this.#meanings.set(key, meanings.add(meaning));
    this.#subjects.set(key, (this.#subjects.get(key) ?? new Set<string>()).add(subject));
    if (id > this.highestId(context) + 1_000) this.#fixture.count('jump of schema ids');
    this.#highestIds.set(context, Math.max(id, this.highestId(context)));
  }
}
