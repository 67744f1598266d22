// All subscriptions of a cluster, and the metrics that they request from one client.
//
// As in Kafka, a client gets the prefixes of all subscriptions that match it, and the shortest of their intervals. The built-in
// subscription adds its metrics. Its interval counts only if no other subscription matches: it must not speed up a large subscription.

import { getsBuiltInSubscription } from './built-in-clients.ts';
import {
  type ClientSelector,
  defaultPushIntervalMs,
  type MetricsSubscription,
  parseSubscription,
  type StoredSubscriptions,
  subscriptionsMax,
} from './subscription.ts';
import { summarizedMetrics } from './summary.ts';

/** Limits the work to match one client with one subscription. Beyond it, they do not match. `.*a.*` needs about 7 steps per character. */
const matchStepsMax = 10_000;
const allMetrics = '*';
/** The default interval of the built-in subscription. It gives the subscription id 0, which librdkafka does not log. */
const quietIntervalMs = 30_000;
const combinationsMax = 1_000;

export type ClientTraits = Readonly<Record<ClientSelector, string>>;

export interface RequestedMetrics {
  /** Depends only on the other fields, so all brokers compute the same id, and a client can move between them. */
  readonly subscriptionId: number;
  /** The client pushes the metrics whose names begin with one of these. `*` stands for all metrics. */
  readonly prefixes: readonly string[];
  readonly intervalMs: number;
  /** True if only the built-in subscription matches. */
  readonly isBuiltIn: boolean;
}

export interface BuiltInSettings {
  readonly isEnabled: boolean;
  readonly intervalMs: number;
}

export class SubscriptionSet {
  /** Differs from that of each earlier set of this broker. */
  readonly generation: number;
  readonly stored: StoredSubscriptions;
  readonly builtIn: BuiltInSettings;
  /** The reason for each stored subscription that has no effect. Apache Kafka accepts more than this broker does. */
  readonly unusable: Map<string, string> = new Map();
  readonly #subscriptions: MetricsSubscription[] = [];
  /** By the positions of the matching subscriptions. Instances share these, because a list of prefixes may be long. */
  readonly #combinations = new Map<string, RequestedMetrics>();

  constructor(stored: StoredSubscriptions, builtIn: BuiltInSettings, generation: number) {
    this.generation = generation;
    this.stored = stored;
    this.builtIn = builtIn;
    for (const [at, [name, values]] of [...stored].entries()) {
      const parsed =
        at < subscriptionsMax
          ? parseSubscription(values)
          : { message: `Only ${subscriptionsMax} subscriptions have an effect.` };
      if ('message' in parsed) this.unusable.set(name, parsed.message);
      else this.#subscriptions.push(parsed);
    }
  }

  requestedFrom(client: ClientTraits): RequestedMetrics {
    const hasBuiltIn =
      this.builtIn.isEnabled &&
      getsBuiltInSubscription(client.client_software_name, client.client_software_version);
    const positions = this.#subscriptions.flatMap((one, at) => (matches(one, client) ? [at] : []));
    const key = `${hasBuiltIn} ${positions.join()}`;
    let requested = this.#combinations.get(key);
    if (requested === undefined) {
      const matching = positions.map((at) => this.#subscriptions[at]!);
      requested = this.#combine(matching, hasBuiltIn);
      if (this.#combinations.size < combinationsMax) this.#combinations.set(key, requested);
    }
    return requested;
  }

  #combine(matching: readonly MetricsSubscription[], hasBuiltIn: boolean): RequestedMetrics {
    const own = matching.flatMap(({ prefixes }) => prefixes);
    const all = hasBuiltIn ? [...own, ...summarizedMetrics.keys()] : own;
    const prefixes = all.includes(allMetrics) ? [allMetrics] : withoutOverlaps(all);
    const isBuiltIn = hasBuiltIn && matching.length === 0;
    const intervalMs = isBuiltIn
      ? this.builtIn.intervalMs
      : Math.min(defaultPushIntervalMs, ...matching.map((one) => one.intervalMs));
    // librdkafka writes a line to stderr for each subscription id except 0. The default settings must not change the output of programs.
    const subscriptionId = isBuiltIn
      ? intervalMs - quietIntervalMs
      : hashOf(`${prefixes.join()} ${intervalMs}`);
    return { subscriptionId, prefixes, intervalMs, isBuiltIn };
  }
}

function matches({ conditions }: MetricsSubscription, client: ClientTraits): boolean {
  const budget = { left: matchStepsMax };
  for (const [selector, pattern] of conditions) {
    if (client[selector].length > matchStepsMax) return false;
    // Patterns know only ASCII. A control character stands for each other character, so that `.` and `[^a]` match it.
    const text = client[selector].replace(/\P{ASCII}/gu, '\x1a');
    if (pattern.matches(text, budget) !== true) return false;
  }
  return true;
}

/** Some versions of librdkafka push a metric once for each prefix that matches it. */
function withoutOverlaps(prefixes: readonly string[]): string[] {
  const kept: string[] = [];
  for (const prefix of prefixes.toSorted())
    if (kept.length === 0 || !prefix.startsWith(kept.at(-1)!)) kept.push(prefix);
  return kept;
}

/** FNV-1a, as a signed integer of 32 bits. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash;
}

/** The prefixes are sorted and do not overlap, so only the last one that is not above the name can match. */
export function isRequested({ prefixes }: RequestedMetrics, name: string): boolean {
  if (prefixes[0] === allMetrics) return true;
  let low = 0;
  let high = prefixes.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (prefixes[middle]! <= name) low = middle + 1;
    else high = middle;
  }
  return low > 0 && name.startsWith(prefixes[low - 1]!);
}
