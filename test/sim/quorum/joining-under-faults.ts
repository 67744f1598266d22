/**
 * Nodes that join the quorum by themselves, under the same faults. Disks are replaced, and voters are removed and added by request.
 */
import type { Voter } from '../../../broker/core/raft/voter-set.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { Violation } from '../../support/violation.ts';
import type { QuorumServer } from './quorum-server.ts';
import { type Disturbance, disturbances, play, Quorum, repeatable } from './quorum-under-faults.ts';

const healMsMax = 40_000;

async function until(quorum: Quorum, what: string, isTrue: () => boolean): Promise<void> {
  const { world } = quorum;
  const end = world.timers.nowMs + healMsMax;
  while (!isTrue()) {
    if (world.timers.nowMs > end) throw new Violation(what);
    await world.sleep(20);
  }
}

const votersOf = ({ leader }: Quorum): readonly Voter[] => leader?.running?.node.raft.voters.voters ?? [];

const isVoter = (quorum: Quorum, { self }: QuorumServer): boolean =>
  quorum.leader?.running?.node.raft.voters.has(self) === true;

/** A majority must survive the loss of one more node. */
const isHealthy = (quorum: Quorum): boolean =>
  votersOf(quorum).length >= 3 &&
  quorum.leader?.running?.node.raft.voterChangeProblem() === undefined &&
  quorum.servers.every(({ running }) => running !== undefined);

/** Waits for it. Returns false if too few nodes are left that may vote. */
async function becomesHealthy(quorum: Quorum): Promise<boolean> {
  for (let waited = 0; waited < 100 && !isHealthy(quorum); waited++) await quorum.world.sleep(100);
  return isHealthy(quorum);
}

const replaceDisk: Disturbance = async (quorum) => {
  if (!(await becomesHealthy(quorum))) return;
  const server = quorum.world.prng.pick(quorum.servers);
  const wasVoter = isVoter(quorum, server);
  server.replaceDisk();
  if (wasVoter) await until(quorum, 'an erased node is not replaced', () => !hasOldEntry(quorum, server));
};

/** True if the voters still have the entry of the lost disk. */
const hasOldEntry = (quorum: Quorum, { self }: QuorumServer): boolean => {
  const entry = votersOf(quorum).find(({ id }) => id === self.id);
  return quorum.leader === undefined || (entry !== undefined && entry.directoryId !== self.directoryId);
};

/** The removed voter stays an observer until it is added. */
const removeAndAdd: Disturbance = async (quorum) => {
  if (!(await becomesHealthy(quorum))) return;
  const { world } = quorum;
  const server = world.prng.pick(quorum.servers.filter((one) => isVoter(quorum, one)));
  const removed = await quorum.leader!.running!.voters.remove(server.self);
  if (removed.code !== errorCode.NONE) return;
  for (let waited = 0; waited < 10; waited++) {
    await world.sleep(1_000);
    if (isVoter(quorum, server)) throw new Violation(`the removed node ${server.self.id} votes again`);
  }
  if (world.prng.chance(0.5)) await quorum.leader?.running?.voters.add(server.self, 1_000);
};

export function runJoining(seed: number): Promise<number> {
  const quorum = new Quorum(seed, 3 + (seed % 4), true);
  const isOdd = (): boolean => votersOf(quorum).length % 2 === 1;
  const finish = (): Promise<void> => until(quorum, 'the number of voters stays even', isOdd);
  return repeatable(seed, play(quorum, [...disturbances, replaceDisk, removeAndAdd], finish));
}
