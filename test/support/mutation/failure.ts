/** Tells the failure of a check from other errors of a simulation. */
import { inspect } from 'node:util';

export interface Failure {
  /**
   * - `check`: an assertion or a Violation, of the simulation or of the product.
   * - `accident`: any other error, such as a TypeError or the deadline of a story.
   * - `broken`: the code cannot run with any seed.
   */
  readonly kind: 'check' | 'accident' | 'broken';
  /** Message of the innermost cause. Outer errors add titles and lists of faults, which an expectation must not match. */
  readonly message: string;
  /** The whole error, with its stack and causes. */
  readonly report: string;
}

const innermost = (error: unknown): unknown =>
  error instanceof Error && error.cause instanceof Error ? innermost(error.cause) : error;

function kindOf(error: unknown): Failure['kind'] {
  if (!(error instanceof Error)) return 'accident';
  // The message counts too, because a check may quote an error that it has caught.
  const text = `${error.name}: ${error.message}`;
  if (/\b(?:Reference|Syntax)Error\b/.test(text)) return 'broken';
  if (/\b(?:Type|Range)Error\b/.test(text)) return 'accident';
  return error.name === 'AssertionError' || error.name === 'Violation' ? 'check' : 'accident';
}

export function failureOf(error: unknown): Failure {
  const cause = innermost(error);
  const message = cause instanceof Error ? cause.message : String(cause);
  return { kind: kindOf(cause), message, report: inspect(error) };
}
