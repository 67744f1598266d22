/** Records and schemas are untrusted. These limits bound the time and the memory that one of them can take. */
import { createContext, Script } from 'node:vm';

import { SchemaError } from './codec.ts';

const mebibyte = 1024 * 1024;

/** The largest key or value that is decoded, and the largest JSON text that is encoded. */
export const payloadBytesMax: number = 8 * mebibyte;
/** For one response of the registry, and for a schema together with its references. */
export const schemaBytesMax: number = 4 * mebibyte;
export const referencesMax = 200;
export const depthMax = 100;
/** The most digits of a decimal, and its largest scale. */
export const digitsMax = 1000;

const nameLengthMax = 1000;

/** Each type has a copy of its namespace in its full name. */
export function checkNameLength(name: string): void {
  if (name.length > nameLengthMax)
    throw new SchemaError(`a full name has more than ${nameLengthMax} characters`);
}

const valueCost = 16;
const costMax = 32 * mebibyte;

/** Limits the values of one record. Its size cannot do that: five bytes of Avro declare a billion nulls. */
export class ValueBudget {
  #left = costMax;

  /** `characters` counts the text that comes from the schema, such as the name of a field. */
  spend(depth: number, characters = 0): void {
    if (depth > depthMax) throw new SchemaError(`it is nested deeper than ${depthMax} levels`);
    this.#left -= valueCost + characters;
    if (this.#left < 0) throw new SchemaError('it has too many values');
  }
}

const timeLimitMs = 2000;
const lateError = (): SchemaError => new SchemaError(`the check took more than ${timeLimitMs / 1000} s`);

/** Returns a function that throws after the time limit. It is cheaper than `inTime`, which starts a thread. */
export function timeCheck(): () => void {
  const endMs = performance.now() + timeLimitMs;
  return () => {
    if (performance.now() > endMs) throw lateError();
  };
}

let sandbox: { readonly context: { work?: unknown }; readonly call: Script } | undefined;

/** Interrupts synchronous work that takes too long, also inside a regular expression. The script is constant. */
export function inTime<T>(work: () => T): T {
  sandbox ??= { context: createContext({}), call: new Script('work()') };
  const { context, call } = sandbox;
  context.work = work;
  try {
    return call.runInContext(context, { timeout: timeLimitMs }) as T;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    throw lateError();
  } finally {
    context.work = undefined;
  }
}
