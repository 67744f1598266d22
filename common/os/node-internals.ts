// Tells if this process may use the private and experimental parts of Node. With CAUDAL_NODE_INTERNALS=off, it uses none of them, so a
// Node that has changed one still works. Each use must ask here (test/rules/tidy/node-internals.ts). The files of bin/ read the
// variable themselves, because they choose the flags of Node.

import type * as Ffi from 'node:ffi';

export const nodeInternalsVariable = 'CAUDAL_NODE_INTERNALS';

const value = process.env[nodeInternalsVariable] || 'on';

export const mayUseNodeInternals: boolean = value === 'on';

/** Defined if the variable has an invalid value. */
export const nodeInternalsError: string | undefined =
  value === 'on' || value === 'off'
    ? undefined
    : `${nodeInternalsVariable} must be on or off, not ${JSON.stringify(value)}`;

/** Returns Node's foreign function interface, or undefined if it is turned off or this Node lacks it. */
export const nodeFfi = (): typeof Ffi | undefined =>
  mayUseNodeInternals ? process.getBuiltinModule('node:ffi') : undefined;
