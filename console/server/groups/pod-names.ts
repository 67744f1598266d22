/**
 * Finds the pods of members without rights in Kubernetes: the DNS of a cluster has a reverse name for each pod behind a Service. Only
 * a console in Kubernetes asks, and only for private addresses. The broker has seen the address, so a client cannot choose it.
 */
import { Resolver } from 'node:dns/promises';
import { BlockList, isIP } from 'node:net';

import type { MemberWorkload } from '../../api/groups.ts';
import { within } from '../sampler/waits.ts';

/** Addresses of pods are used again, so names are kept only briefly. */
const keepMs = 60_000;
/** The size of the cache. Further addresses get no name until entries expire. */
const entriesMax = 2_000;
/** A request waits this long for the DNS. A later answer is cached for the next request. */
const waitMs = 100;
const privateSubnets = ['10.0.0.0/8', '100.64.0.0/10', '172.16.0.0/12', '192.168.0.0/16', 'fc00::/7'];

type ReverseLookup = (address: string) => Promise<readonly string[]>;

const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 6 ? 'ipv6' : 'ipv4');

function clusterDns(): ReverseLookup {
  if (process.env['KUBERNETES_SERVICE_HOST'] === undefined) return async () => [];
  const resolver = new Resolver({ timeout: 1_000, tries: 1 });
  return (address) => resolver.reverse(address);
}

/** The name is HOST.SERVICE.NAMESPACE.svc.ZONE. For a pod without a host name, HOST is its address with dashes. */
function workloadOf(address: string, names: readonly string[]): MemberWorkload | undefined {
  const found = names
    .map((name) => name.split('.'))
    .filter((labels) => labels[3] === 'svc')
    .map(([host, service, namespace]) => ({
      namespace: namespace!,
      service: service!,
      pod: host === address.replace(/[.:]/g, '-') ? undefined : host,
    }));
  return found.find(({ pod }) => pod !== undefined) ?? found[0];
}

export class PodNames {
  readonly #reverse: ReverseLookup;
  readonly #private = new BlockList();
  /** The cached lookups, oldest first, so that the search for expired ones can stop early. */
  readonly #entries = new Map<string, { untilMs: number; found: Promise<MemberWorkload | undefined> }>();

  constructor(reverse: ReverseLookup = clusterDns()) {
    this.#reverse = reverse;
    for (const [network, bits] of privateSubnets.map((subnet) => subnet.split('/')))
      this.#private.addSubnet(network!, Number(bits), familyOf(network!));
  }

  async of(address: string): Promise<MemberWorkload | undefined> {
    if (isIP(address) === 0 || !this.#private.check(address, familyOf(address))) return undefined;
    const nowMs = performance.now();
    for (const [old, { untilMs }] of this.#entries) {
      if (untilMs > nowMs) break;
      this.#entries.delete(old);
    }
    if (!this.#entries.has(address)) {
      if (this.#entries.size >= entriesMax) return undefined;
      const found = this.#reverse(address).then(
        (names) => workloadOf(address, names),
        () => undefined,
      );
      this.#entries.set(address, { untilMs: nowMs + keepMs, found });
    }
    return within(waitMs, this.#entries.get(address)!.found);
  }
}
