/** The lasting faults of one broker, each with what its user may expect. The simulation of the whole product uses them too. */
import { brokerPort } from '../world/sim-broker.ts';
import type { LinkFault } from '../world/sim-links.ts';
import type { SimServer } from '../world/sim-server.ts';
import type { SimWorld } from '../world/sim-world.ts';

export interface SickPlace {
  readonly world: SimWorld;
  readonly server: SimServer;
  /** The other brokers. A fault of one link takes the first. */
  readonly peers: readonly SimServer[];
  /** From 0, which is the mildest form, to 1. */
  readonly severity: number;
}

export type Cure = () => void;

export interface Sickness {
  readonly part: 'disk' | 'network' | 'clock';
  /** Writes are normal again this long after the start. Undefined if Caudal promises no time. */
  readonly normalAfterMs: number | undefined;
  /** The fault is between two brokers, so neither of them is the sick one. */
  readonly isOfPair?: boolean;
  begin(place: SickPlace): Cure;
}

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

function stall({ server: { machine } }: SickPlace, freezes: boolean): Cure {
  machine.device.stall({ freezes });
  return () => machine.device.cure();
}

function shiftClock({ server: { machine } }: SickPlace, errorMs: number): Cure {
  machine.clock.errorMs = errorMs;
  return () => void (machine.clock.errorMs = 0);
}

type Link = Pick<LinkFault, 'from' | 'to'>;

const inbound = ({ server, peers }: SickPlace): Link[] =>
  peers.map(({ machine }) => ({ from: machine.address, to: server.machine.address }));
const outbound = (place: SickPlace): Link[] => inbound(place).map(({ from, to }) => ({ from: to, to: from }));
const allLinks = (place: SickPlace): Link[] => [...inbound(place), ...outbound(place)];

const harm = ({ world }: SickPlace, links: readonly Link[], faultOf: (link: Link) => LinkFault): Cure =>
  world.network.links.add(links.map(faultOf));

export const sicknesses: Readonly<Record<string, Sickness>> = {
  'slow-disk': {
    part: 'disk',
    normalAfterMs: 10_000,
    begin: ({ server: { machine }, severity }) => {
      machine.device.flushMs = 300 + 1_200 * severity;
      return () => machine.device.cure();
    },
  },
  'stalled-disk': { part: 'disk', normalAfterMs: 5_000, begin: (place) => stall(place, false) },
  'freezing-disk': { part: 'disk', normalAfterMs: 5_000, begin: (place) => stall(place, true) },
  // Its clients and the metadata quorum still reach it.
  'unreachable-leader': {
    part: 'network',
    normalAfterMs: 5_000,
    begin: (place) => harm(place, inbound(place), (link) => ({ ...link, kind: 'blocked', port: brokerPort })),
  },
  'unreachable-broker': {
    part: 'network',
    normalAfterMs: 5_000,
    begin: (place) => harm(place, inbound(place), (link) => ({ ...link, kind: 'blocked' })),
  },
  'blocked-follower': {
    part: 'network',
    normalAfterMs: 5_000,
    begin: (place) =>
      harm(place, outbound(place), (link) => ({ ...link, kind: 'blocked', port: brokerPort })),
  },
  'cut-pair': {
    part: 'network',
    normalAfterMs: 5_000,
    isOfPair: true,
    begin: (place) =>
      harm(place, [inbound(place)[0]!, outbound(place)[0]!], (link) => ({ ...link, kind: 'cut' })),
  },
  'one-way-link': {
    part: 'network',
    normalAfterMs: 5_000,
    isOfPair: true,
    begin: (place) => harm(place, [outbound(place)[0]!], (link) => ({ ...link, kind: 'cut' })),
  },
  'narrow-links': {
    part: 'network',
    normalAfterMs: undefined,
    begin: (place) =>
      harm(place, allLinks(place), (link) => ({
        ...link,
        kind: 'narrow',
        bytesPerSecond: 8_000 - 7_000 * place.severity,
      })),
  },
  'lossy-links': {
    part: 'network',
    normalAfterMs: undefined,
    begin: (place) =>
      harm(place, allLinks(place), (link) => ({
        ...link,
        kind: 'lossy',
        lossRate: 0.05 + 0.25 * place.severity,
      })),
  },
  // The broker restarts with a new address, as a pod does.
  'stale-name': {
    part: 'network',
    normalAfterMs: 5_000,
    begin: (place) => {
      place.server.stop(500);
      return harm(place, inbound(place), (link) => ({ ...link, kind: 'stale name' }));
    },
  },
  'clock-ahead': {
    part: 'clock',
    normalAfterMs: 5_000,
    begin: (place) => shiftClock(place, (30 + 365 * place.severity) * dayMs),
  },
  'clock-behind': {
    part: 'clock',
    normalAfterMs: 5_000,
    begin: (place) => shiftClock(place, -2 * hourMs - 30 * dayMs * place.severity),
  },
};
