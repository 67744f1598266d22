/**
 * Options of `make bench`, from the environment or from `KEY=value` arguments:
 * - ROWS=10,14: rows of docs/internals/benchmarks.md; default: all
 * - ONLY=ten,durable: of these rows, only the experiments whose name contains one of these words
 * - PAIRS=3: number of counted pairs
 * - SECONDS=2: duration of each run
 * - BYTES=1.5e9: maximum number of bytes that one run writes
 * - WARM=30: seconds of mixed load for a new long-lived broker. Each row then warms it up with its own load
 * - SHARE=1: factor for sizes, counts and waits; less than 1 only for smoke tests
 * - SIDES=kafka,caudal: the brokers to compare, theirs first
 *
 * A comparison of two builds of Caudal has the defaults SECONDS=1 and WARM=2, and stores nothing:
 * - BEFORE=../old: a built checkout that takes the place of Kafka
 * - AFTER=../new: a built checkout; default: this one
 * - BEFORE_SET='a=1 b=2', AFTER_SET: broker settings of one side
 * - BEFORE_LEVELS=feature=1, AFTER_LEVELS: feature levels of one side
 *
 * One run of one side has the same defaults, and stores nothing either:
 * - ALONE=kafka, or ALONE=. for a built checkout
 * - ALONE_SET, ALONE_LEVELS: settings and feature levels of that checkout
 */
import type { PeerName } from '../test/support/peer.ts';
import { root } from '../test/support/repository.ts';
import type { SideBuild } from './side.ts';

export interface BuildOptions extends Omit<SideBuild, 'program'> {
  readonly checkout: string;
}

export interface ComparedBuilds {
  readonly before: BuildOptions;
  readonly after: BuildOptions;
}

export interface Options {
  /** Undefined: the run compares `sides`. */
  readonly builds?: ComparedBuilds;
  /** The only side of the run. */
  readonly alone?: BuildOptions | 'kafka';
  /** Undefined: all rows. */
  readonly rows?: ReadonlySet<number>;
  /** Undefined: all experiments of the rows. */
  readonly only?: readonly string[];
  readonly pairs: number;
  readonly seconds: number;
  readonly bytesMax: number;
  readonly warmSeconds: number;
  readonly share: number;
  readonly sides: { readonly theirs: PeerName; readonly ours: PeerName };
}

const ofBuilds = ['BEFORE', 'AFTER', 'BEFORE_SET', 'AFTER_SET', 'BEFORE_LEVELS', 'AFTER_LEVELS'] as const;
const ofAlone = ['ALONE', 'ALONE_SET', 'ALONE_LEVELS'] as const;
const known = [
  'ROWS',
  'ONLY',
  'PAIRS',
  'SECONDS',
  'BYTES',
  'WARM',
  'SHARE',
  'SIDES',
  ...ofBuilds,
  ...ofAlone,
] as const;
type Name = (typeof known)[number];
const assignment = /^([^=]+)=(.*)$/;

export function parseOptions(
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): Options {
  const values = new Map<Name, string>();
  for (const name of known) {
    const value = environment[name];
    if (value !== undefined && value !== '') {
      values.set(name, value);
    }
  }
  for (const argument of args) {
    const [, name, value] = assignment.exec(argument) ?? [];
    const found = known.find((one) => one === name);
    if (found === undefined || value === undefined) {
      throw new Error(`'${argument}' is not an option; the options are ${known.join('=, ')}=`);
    }
    values.set(found, value);
  }
  const rows = values.get('ROWS')?.split(',').map(Number);
  if (rows?.some((row) => !Number.isInteger(row) || row < 1)) {
    throw new Error(`ROWS=${values.get('ROWS')}: expected row numbers, separated by commas`);
  }
  const only = values.get('ONLY')?.split(',');
  const [theirs, ours] = (values.get('SIDES') ?? 'kafka,caudal').split(',');
  const builds = buildsOf(values);
  const alone = aloneOf(values);
  const isBrief = builds !== undefined || alone !== undefined;
  return {
    ...(builds === undefined ? {} : { builds }),
    ...(alone === undefined ? {} : { alone }),
    ...(rows === undefined ? {} : { rows: new Set(rows) }),
    ...(only === undefined ? {} : { only }),
    pairs: positive('PAIRS', values.get('PAIRS') ?? '3'),
    seconds: positive('SECONDS', values.get('SECONDS') ?? (isBrief ? '1' : '2')),
    bytesMax: positive('BYTES', values.get('BYTES') ?? '1.5e9'),
    warmSeconds: positive('WARM', values.get('WARM') ?? (isBrief ? '2' : '30')),
    share: Math.min(1, positive('SHARE', values.get('SHARE') ?? '1')),
    sides: { theirs: peerName(theirs), ours: peerName(ours) },
  };
}

function buildsOf(values: ReadonlyMap<Name, string>): ComparedBuilds | undefined {
  if (!values.has('BEFORE')) {
    const stray = ofBuilds.find((name) => values.has(name));
    if (stray !== undefined) throw new Error(`${stray} needs BEFORE; BEFORE=. is this checkout`);
    return undefined;
  }
  return { before: buildOf(values, 'BEFORE'), after: buildOf(values, 'AFTER') };
}

function aloneOf(values: ReadonlyMap<Name, string>): Options['alone'] {
  const alone = values.get('ALONE');
  if (alone !== undefined && values.has('BEFORE')) throw new Error('ALONE and BEFORE exclude each other');
  if (alone !== undefined && alone !== 'kafka') return buildOf(values, 'ALONE');
  if (values.has('ALONE_SET') || values.has('ALONE_LEVELS'))
    throw new Error('ALONE_SET and ALONE_LEVELS need a checkout; ALONE=. is this one');
  return alone;
}

function buildOf(values: ReadonlyMap<Name, string>, side: 'BEFORE' | 'AFTER' | 'ALONE'): BuildOptions {
  const assignments = (option: Name): Record<string, string> =>
    Object.fromEntries(
      (values.get(option)?.match(/\S+/g) ?? []).map((text) => {
        const [, name, value] = assignment.exec(text) ?? [];
        if (name === undefined || value === undefined)
          throw new Error(`${option}: expected name=value, not ${text}`);
        return [name, value];
      }),
    );
  return {
    checkout: values.get(side) ?? root,
    settings: assignments(`${side}_SET`),
    levels: assignments(`${side}_LEVELS`),
  };
}

function positive(name: Name, text: string): number {
  const value = Number(text);
  if (!(value > 0)) {
    throw new Error(`${name}=${text}: expected a number above 0`);
  }
  return value;
}

function peerName(text: string | undefined): PeerName {
  if (text !== 'kafka' && text !== 'caudal') {
    throw new Error(`SIDES: expected kafka or caudal, not ${text}`);
  }
  return text;
}
