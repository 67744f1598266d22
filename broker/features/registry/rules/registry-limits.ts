// Limits of the schema registry. They apply to writes: a stored record is loaded even if it exceeds them.

export const registryLimits = {
  subjectLength: 1000,
  contextLength: 255,
  /** One stored version, with its references, metadata and rules. */
  versionBytes: 1_000_000,
  configCharacters: 65_536,
  /** The direct and indirect references of one schema. */
  references: 200,
  referencedCharacters: 4_000_000,
  versionsOfSubject: 100_000,
  versions: 1_000_000,
  /** The stored values of all schemas and configs, which each broker keeps in memory. */
  storedCharacters: 500_000_000,
  /** Subjects and contexts with a config, and as many with a mode. */
  settings: 200_000,
  /** The highest id of a deleted context is kept, so it still counts. */
  contexts: 1000,
  /** Records hold an id in four bytes, and Java's clients read ids and versions as signed numbers. */
  number: 2_147_483_647,
  /** One page of `GET /schemas`. Confluent's server has the same number. */
  schemasOfPage: 1000,
  pageCharacters: 16_000_000,
  waitingWrites: 10_000,
} as const;
