// Saves the memory of schema texts. A version usually differs from an earlier one in one place, so only that part is kept.

/** The beginning and the end of `base`, with `middle` between them. */
interface TextEdit {
  readonly base: string;
  readonly headLength: number;
  readonly middle: string;
  readonly tailLength: number;
}

export type SharedText = string | TextEdit;

/** A shorter saving would not pay for the edit. */
const sharedLengthMin = 128;

export function sharedText(text: string, similar: SharedText | undefined): SharedText {
  if (similar === undefined) return text;
  const base = typeof similar === 'string' ? similar : similar.base;
  const most = Math.min(text.length, base.length);
  let headLength = 0;
  while (headLength < most && text.charCodeAt(headLength) === base.charCodeAt(headLength)) headLength++;
  let tailLength = 0;
  while (
    headLength + tailLength < most &&
    text.charCodeAt(text.length - 1 - tailLength) === base.charCodeAt(base.length - 1 - tailLength)
  )
    tailLength++;
  // An edit keeps its base in memory, also after the version of the base is deleted. So it must use half of the base.
  if (headLength + tailLength < Math.max(sharedLengthMin, text.length / 2, base.length / 2)) return text;
  // A slice would keep the whole text in memory, so it is copied.
  const middle = JSON.parse(JSON.stringify(text.slice(headLength, text.length - tailLength))) as string;
  return { base, headLength, middle, tailLength };
}

export function wholeText(text: SharedText): string {
  if (typeof text === 'string') return text;
  const { base, headLength, middle, tailLength } = text;
  return base.slice(0, headLength) + middle + base.slice(base.length - tailLength);
}
