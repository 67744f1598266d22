/**
 * Names as segments of a path, in the API and in the addresses of the page. Browsers and proxies remove the segments `.`, `..` and the
 * empty one, even if they are percent-encoded. These are valid group ids, so they get a `~` in front.
 */

export const segmentOf = (name: string): string =>
  encodeURIComponent(/^~*\.{0,2}$/.test(name) ? `~${name}` : name);

/** `segment` is percent-decoded already. */
export const nameOf = (segment: string): string => (/^~+\.{0,2}$/.test(segment) ? segment.slice(1) : segment);
