// The outcome of parsing a text that a person has written: a setting, a pattern or a file.

interface InvalidText {
  readonly kind: 'invalid';
  readonly problem: string;
}

export type Parsed<T> = { readonly kind: 'valid'; readonly value: T } | InvalidText;

export const valid = <T>(value: T): Parsed<T> => ({ kind: 'valid', value });

export const invalid = (problem: string): InvalidText => ({ kind: 'invalid', problem });
