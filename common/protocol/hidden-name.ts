// The hidden name of a topic: `<name>~<topic id>`. A deleted topic has it while it can be undeleted, so its own name is free. No client can
// create a topic with a `~` in its name.

import type { TopicId } from '../base/brand.ts';

/** With the id, a hidden name is shorter than the longest name of a topic. */
const keptLength = 200;

/** A name that is hidden already stays as it is. */
export const hiddenName = (name: string, topicId: TopicId): string =>
  name.includes('~') ? name : `${name.slice(0, keptLength)}~${topicId}`;

/** Returns undefined if the name is not hidden. */
export function idInHiddenName(name: string): TopicId | undefined {
  const at = name.indexOf('~');
  return at < 0 ? undefined : (name.slice(at + 1) as TopicId);
}
