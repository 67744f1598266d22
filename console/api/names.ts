/**
 * Names as segments of a path, in the API and in the addresses of the page. Percent-encoding is not enough for two kinds of names:
 *
 * - Browsers and proxies remove the segments `.`, `..` and the empty one. These are valid group ids, so they get a `~` in front.
 * - Many proxies decode `%2F` and `%5C`, which splits the segment. So a name with a slash or a backslash gets a `~` in front, and has
 *   `~2F`, `~5C` and `~7E` in place of `/`, `\` and `~`. A name that looks like this form is written in it too.
 *
 * Each text is a valid group id, also one of the second form. So the API reads that form only if the request asks for it by a header.
 */

export const escapedNamesHeader = 'caudal-escaped-names';

const isEscaped = (segment: string): boolean => /^~[^~]*(?:~(?:2F|5C|7E)[^~]*)+$/.test(segment);

const escaped = (name: string): string =>
  `~${name.replaceAll('~', '~7E').replaceAll('/', '~2F').replaceAll('\\', '~5C')}`;

export function segmentOf(name: string): string {
  if (/[/\\]/.test(name) || isEscaped(name)) return encodeURIComponent(escaped(name));
  return encodeURIComponent(/^~*\.{0,2}$/.test(name) ? `~${name}` : name);
}

/** `segment` is percent-decoded already. */
export function nameOf(segment: string, { mayBeEscaped }: { readonly mayBeEscaped: boolean }): string {
  if (mayBeEscaped && isEscaped(segment))
    return segment.slice(1).replaceAll('~2F', '/').replaceAll('~5C', '\\').replaceAll('~7E', '~');
  return /^~+\.{0,2}$/.test(segment) ? segment.slice(1) : segment;
}

/** The brokers see the console under this client id. */
export const consoleClientId = 'caudal-console';

export const schemasTopicName = '_schemas';

/** The pages count the topic of a schema registry as internal. Kafka's protocol and the API do not. */
export const isUserTopic = (topic: { readonly name: string; readonly isInternal: boolean }): boolean =>
  !topic.isInternal && topic.name !== schemasTopicName;
