// The contract of a replicated machine: controller, group coordinator and transaction coordinator all have this shape.
//
//   decide(command, now) -> records + response    reads the state and changes nothing
//   apply(record, offset)                         the only mutator, the same for live work and for replay
//
// The host decides, applies the records, appends them, and holds the response back until they are committed. An answer that only reads is
// held back as well: `decide` sees what is applied and not yet committed. When an append fails the host drops the machine and builds a new
// one from the committed records; there is no undo code.
//
// A command with a token may have to wait for a later decision, which then releases its response.
//
// Determinism: time is an argument, ids and random numbers come in the command.

import type { Brand, Offset, WallMs } from './brand.ts';

/**
 * Identifies a command that may be pending. The host creates the tokens and uses none twice in the lifetime of a machine. Each token is
 * answered exactly once, by the decision that received it or by a later one. When the machine is discarded, the host answers the
 * requests that are still pending with an error.
 */
export type AnswerToken = Brand<number, 'AnswerToken'>;
export const answerToken = (value: number): AnswerToken => value as AnswerToken;

export interface ReleasedResponse {
  readonly token: AnswerToken;
  readonly response: unknown;
}

export interface Decision<Rec, Response> {
  /** Committed together or not at all. */
  readonly records: readonly Rec[];
  /** Undefined if the command is pending under its token. */
  readonly response: Response;
  /** Responses of commands that were pending, possibly also of the current one. */
  readonly released?: readonly ReleasedResponse[];
}

/** Commands by name, each with its answer. */
export type CommandTable = Record<string, { readonly command: unknown; readonly response: unknown }>;

export interface ReplicatedMachine<Commands extends CommandTable, Rec> {
  decide<Name extends keyof Commands>(
    name: Name,
    command: Commands[Name]['command'],
    now: WallMs,
  ): Decision<Rec, Commands[Name]['response']>;
  /** `offset` is the position of the record in the log. */
  apply(record: Rec, offset: Offset): void;
  /** Records that rebuild this state in an empty machine. They stay valid and unchanged while the machine continues. */
  snapshot(): Iterable<Rec>;
  /** Time at which the host must propose the next expiry; undefined when nothing expires. */
  nextDeadline(): WallMs | undefined;
}
