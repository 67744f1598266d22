// Divides a request for many topics into several commands, so that other requests are served between them.

import {
  duplicatesOf,
  partitionsPerRequestMax,
  partitionsWanted,
  type WantedTopic,
} from '../../core/controller/topics/topic-creation.ts';

/** The decision about so many partitions takes a few milliseconds. */
const partitionsPerStep = 200;

/**
 * Returns the topics of each command. Executed in order, the commands have the results of a single one. The topics stay together if their
 * checks need the whole request.
 */
export function creationSteps<Topic extends WantedTopic>(
  { topics, validateOnly }: { readonly topics: readonly Topic[]; readonly validateOnly: boolean },
  defaultPartitions: number,
): (readonly Topic[])[] {
  const isTooLarge = partitionsWanted(topics, defaultPartitions) > partitionsPerRequestMax;
  if (validateOnly || isTooLarge || duplicatesOf(topics.map(({ name }) => name)).size > 0) return [topics];
  const steps: Topic[][] = [[]];
  let partitions = 0;
  for (const topic of topics) {
    if (partitions >= partitionsPerStep) {
      steps.push([]);
      partitions = 0;
    }
    steps.at(-1)!.push(topic);
    partitions += partitionsWanted([topic], defaultPartitions);
  }
  return steps;
}
