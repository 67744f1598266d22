// The interface for sending a command to the active controller, whether it runs in this process or on another node.

import type { ControllerCommandName, ControllerCommands } from '../../core/controller/controller.ts';

export interface ControllerGate {
  /** Resolves when the records of the command are committed and published. Rejects with ProposalError when it was not executed. */
  propose<Name extends ControllerCommandName>(
    name: Name,
    command: ControllerCommands[Name]['command'],
  ): Promise<ControllerCommands[Name]['response']>;
}

export type ProposalRefusal =
  | 'queue-full'
  | 'log-unavailable'
  | 'closed'
  /** A newer heartbeat of the same broker has arrived first. */
  | 'overtaken'
  /** Another node is the active controller, or none is. If an election has interrupted the command, the result is unknown. */
  | 'not-controller';

/** The command was not executed. Except after `not-controller`, it has changed nothing. */
export class ProposalError extends Error {
  override readonly name = 'ProposalError';
  readonly reason: ProposalRefusal;

  constructor(reason: ProposalRefusal, message: string) {
    super(message);
    this.reason = reason;
  }
}
