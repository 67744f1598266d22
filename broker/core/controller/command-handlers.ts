// The form of a command handler of the controller: a pure function from the state and a command to records and a response.

import type { WallMs } from '../../../common/base/brand.ts';
import type { Decision } from '../../../common/base/machine.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import type { ControllerView } from './controller-view.ts';

export type CommandHandlers<Commands extends Record<string, { command: unknown; response: unknown }>> = {
  readonly [Name in keyof Commands]: (
    view: ControllerView,
    command: Commands[Name]['command'],
    now: WallMs,
  ) => Decision<MetadataRecord, Commands[Name]['response']>;
};

/** A command that brings its handler. So the rules of a seldom used feature are loaded with that feature, and not at each start. */
export interface LateCommand<Response> {
  readonly command: (view: ControllerView, now: WallMs) => Decision<MetadataRecord, Response>;
  readonly response: Response;
}

export const decideLate = <Response>(
  view: ControllerView,
  decide: LateCommand<Response>['command'],
  now: WallMs,
): Decision<MetadataRecord, Response> => decide(view, now);
