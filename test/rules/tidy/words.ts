/**
 * Names that are forbidden in code, each with a replacement. Clock, randomness and timers are only available through ports.
 * Concepts of Kafka have Kafka's names.
 */
import { type Colour, layerOf } from './layers.ts';
import { isTypeScript, type SourceFile } from '../../support/repository.ts';
import { blanked, lineAt } from '../../support/source-text.ts';

interface Ban {
  readonly pattern: RegExp;
  readonly instead: string;
  /** Only forbidden in folders of these colours. If undefined, forbidden everywhere in TypeScript. */
  readonly colours?: readonly Colour[];
  /** The only file that may use it. */
  readonly except?: readonly string[];
}

const deterministic: readonly Colour[] = ['pure', 'portable'];
/** Matches a global of this name, but no property, no key of an object and no declared member. */
const global = (name: string): RegExp => new RegExp(`(?<![.\\w#])${name}\\b(?!\\s*[?]?:)`, 'g');

const bans: readonly Ban[] = [
  {
    pattern: /(?<![.\w])Date\s*[.(]|\bnew Date\b/g,
    instead: 'the port clock',
    colours: deterministic,
    // Converts numbers to text and back, and reads no clock.
    except: ['operator/runtime/rfc3339.ts'],
  },
  { pattern: /\bMath\.random\b/g, instead: 'the port random, or a Prng', colours: deterministic },
  {
    pattern: /(?<![.\w])(?:setTimeout|setInterval|setImmediate)\s*\(/g,
    instead: 'the port timers',
    colours: deterministic,
  },
  { pattern: /(?<![.\w])performance\./g, instead: 'the port clock', colours: deterministic },
  { pattern: /(?<![.\w])crypto\./g, instead: 'the port random', colours: deterministic },
  { pattern: /(?<![.\w])process\./g, instead: 'an argument, or a port', colours: deterministic },
  { pattern: /(?<![.\w])console\./g, instead: 'the port logger', colours: deterministic },
  { pattern: global('Buffer'), instead: 'Uint8Array', colours: deterministic },
  { pattern: /(?<![.\w])fetch\s*\(/g, instead: 'the port network', colours: deterministic },
  {
    pattern: /\b(?:WeakRef|FinalizationRegistry|Intl)\b/g,
    instead: 'nothing: its results are not reproducible',
    colours: deterministic,
  },
  {
    pattern: /\basync\b|\bawait\b/g,
    instead: 'a synchronous step; the host does the waiting',
    colours: ['pure'],
  },
  {
    pattern: /(?<![\w.])\d[\d_]*n\b|\bBigInt\b/g,
    instead: 'number for offsets and ids of a log, or Long for a value of a client',
    colours: deterministic,
    // Bounds of 64-bit settings are compared exactly, once, when a configuration is read.
    except: ['common/base/long.ts', 'broker/core/config/config-value.ts'],
  },
  { pattern: /\b(?:hwm|HWM|highWaterMark)\b/g, instead: 'highWatermark', colours: deterministic },
  { pattern: /\b(?:lso|LSO)\b/g, instead: 'lastStableOffset', colours: deterministic },
  { pattern: /\b(?:leo|LEO)\b/g, instead: 'logEndOffset', colours: deterministic },
  {
    pattern: /(?<![.\w])(?:enum|namespace)\s+\w+\s*\{/g,
    instead: 'a union of literals, or a table `as const`',
  },
  { pattern: /@ts-(?:ignore|nocheck)\b/g, instead: 'types that fit' },
  { pattern: /\b(?:test|it|describe|suite)\.only\b/g, instead: 'the whole suite' },
  { pattern: /\bdebugger\b/g, instead: 'nothing' },
];

/** Marks of unfinished work. They are written in two parts, so that this file does not match. */
const leftovers = new RegExp(
  `\\b(?:${['TO', 'FIX', 'XX'].map((half, index) => half + ['DO', 'ME', 'X'][index]).join('|')})\\b`,
);

export function bannedWords({ path, text }: SourceFile): string[] {
  if (!isTypeScript(path)) return [];
  const colour = path.endsWith('.test.ts') ? 'real' : (layerOf(path)?.colour ?? 'real');
  const code = blanked(text, 'comments and texts');
  return bans
    .filter((ban) => ban.except?.includes(path) !== true)
    .filter((ban) => ban.colours === undefined || (ban.colours.includes(colour) && !isPort(path)))
    .flatMap((ban) =>
      [...code.matchAll(ban.pattern)].map(
        (match) => `${path}:${lineAt(text, match.index)}: not ${match[0].trim()}, but ${ban.instead}`,
      ),
    );
}

/** The ports describe the outside world, so they may use its names. */
const isPort = (path: string): boolean => /^common\/(?:port|admin-api)\//.test(path);

export function unfinishedWork({ path, text }: SourceFile): string[] {
  return text
    .split('\n')
    .flatMap((line, index) =>
      leftovers.test(line) ? [`${path}:${index + 1}: finish the work, or open an issue`] : [],
    );
}
