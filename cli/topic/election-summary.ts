/** Summarizes the elections of many partitions. Each sentence appears once, with its partitions. */

export interface ElectionSentences {
  readonly partition: number;
  /** Names the leader and the loss. */
  readonly result: string;
  /** Warnings, and the affected groups. */
  readonly notes: readonly string[];
}

/** For example `Partitions 0-2, 7`. */
function partitionsText(partitions: readonly number[]): string {
  const runs: { first: number; last: number }[] = [];
  for (const partition of partitions.toSorted((left, right) => left - right)) {
    const run = runs.at(-1);
    if (run?.last === partition - 1) run.last = partition;
    else runs.push({ first: partition, last: partition });
  }
  const texts = runs.map(({ first, last }) => (first === last ? `${first}` : `${first}-${last}`));
  return `${partitions.length === 1 ? 'Partition' : 'Partitions'} ${texts.join(', ')}`;
}

export function electionSummary(elections: readonly ElectionSentences[]): string[] {
  const sentences = [
    ...elections.map(({ partition, result }) => ({ partition, text: result })),
    ...elections.flatMap(({ partition, notes }) => notes.map((note) => ({ partition, text: note.trim() }))),
  ];
  return Array.from(
    Map.groupBy(sentences, ({ text }) => text),
    ([text, same]) => `${partitionsText(same.map(({ partition }) => partition))}: ${text}`,
  );
}
