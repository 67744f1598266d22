/** What the name of a subject says: its context, and the topic for which a serializer has chosen it. */

/** Returns a prefix such as `:.eu:`. It is empty for the default context. */
export const contextPrefixOf = (subject: string): string => /^:\.[^:]*:/.exec(subject)?.[0] ?? '';

/** A reference without a context is in the context of the schema that has it. */
export const inContextOf = (parent: string, subject: string): string =>
  contextPrefixOf(subject) === '' ? contextPrefixOf(parent) + subject : subject;

/** Serializers name a subject TOPIC-key, TOPIC-value or TOPIC-TYPE. The name of a type has a dot, or begins with a capital letter. */
export const topicNamedBy = (subject: string): string | undefined =>
  /^([\w.-]+)-(?:key|value|[A-Z]\w*|\w+(?:\.\w+)+)$/.exec(
    subject.slice(contextPrefixOf(subject).length),
  )?.[1];
