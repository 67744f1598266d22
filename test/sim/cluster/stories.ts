/** The stories of this folder, with the checks of `broker-agreement.ts` and `replica-invariants.ts` after each event. */
import { type Actors, frequentSnapshots } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { BrokerAgreement } from './broker-agreement.ts';
import * as deletions from './deletion-stories.ts';
import * as life from './life-stories.ts';
import { leaderWithUnknownMinimum } from './older-leader-story.ts';
import { ReplicaInvariants } from './replica-invariants.ts';
import * as replicas from './replica-stories.ts';

type Story = (actors: Actors) => Promise<void>;

/** By title. */
export const stories: Readonly<Record<string, Story>> = {
  'a dead broker is fenced within half a second, also by a new controller': life.deathOfBroker,
  'a broker that dies with the active controller is replaced within one and a half seconds':
    life.deathOfController,
  'a broker that is paused, cut off or without power is fenced within five seconds': life.longSilences,
  'a silence of under three seconds fences nobody': life.shortSilences,
  'a pause of all brokers fences nobody': life.allPaused,
  'a broker hands over its partitions before it stops': life.cleanStops,
  'a running broker that is removed registers again': life.removalByMistake,
  'a broker with late metadata neither answers nor becomes active before it has it': life.slowMetadata,
  'a request whose controller dies after the commit is not sent again': life.deathAfterCommit,
  'a follower keeps a committed record when it gets a new leader before the high watermark':
    replicas.lateHighWatermark,
  'a new leader tells no end of its partition until it knows the high watermark': replicas.unsureLeader,
  'a follower joins the ISR of a new leader only with the records of the earlier one':
    replicas.followerOfUnsureLeader,
  'a leader epoch without records does not move the start of the one before':
    replicas.olderEpochAfterEmptyOne,
  'a leader with an empty log keeps its epoch when its first write fails': replicas.refusedFirstWrite,
  'a leader epoch does not begin after a copied batch that the disk rejects': replicas.refusedCopyAtElection,
  'the high watermark waits for a follower that is only proposed for the ISR': replicas.unconfirmedMember,
  'the high watermark does not pass a member of the ELR': replicas.eligibleFollower,
  'a late response of a replaced leader is ignored': replicas.lateResponse,
  'the fetch of a follower with a diverged log commits nothing': replicas.divergedFollower,
  'a follower that meets damage when it truncates its log repairs it': replicas.damagedDivergence,
  'a restarted leader does not continue its old leader epoch': replicas.restartOfAll,
  'a replica without the committed records does not lead': replicas.outdatedSurvivor,
  'a commit of offsets waits for all members of the ISR': replicas.commitWithoutFollower,
  'a consumer gets no record that is not durable yet': replicas.readDuringFlush,
  'the retry of a batch that still waits for a follower is stored once': replicas.retryOfWaitingBatch,
  'a batch does not overtake one that the former leader has refused': replicas.overtakenBatch,
  'the second batch of a producer does not overtake the first one at a new leader':
    replicas.overtakenFirstBatch,
  'a write waits on for the followers that a reassignment keeps': replicas.writeAcrossEpochs,
  'a leader that does not tell its min.insync.replicas has no ELR': leaderWithUnknownMinimum,
  'DeleteRecords and its retries are not confirmed below min.insync.replicas': deletions.deletionBelowMinimum,
  'DeleteRecords is confirmed if a follower has deleted the records by itself':
    deletions.followerDeletesFirst,
  'a leader moves its start past a damaged batch that its follower has deleted':
    deletions.damageThatFollowerDeleted,
  'a follower serves the last record, although its retention was busy': deletions.retentionMeetsResponse,
  'a waiting DeleteRecords fails when the ISR becomes too small': deletions.shrinkDuringDeletion,
  'a follower joins the ISR only with a confirmed deletion': deletions.joinAfterDeletion,
  'a follower joins the ISR of a new leader only with the deletions of the earlier one':
    deletions.joinOfNewLeader,
  'DeleteRecords waits for a follower that is only proposed for the ISR': deletions.deletionDuringProposal,
  'a follower reports no start offset to a new leader before it is durable': deletions.startAcrossEpochs,
  'DeleteRecords gets a retriable error until a new leader knows the high watermark':
    deletions.deletionAtUnsureLeader,
  'a distant follower joins the ISR while the start offset moves all the time':
    deletions.joinUnderMovingStart,
};

export const settings: readonly string[] = [frequentSnapshots];

export const withChecks =
  (story: Story): Story =>
  (actors) => {
    const { cluster } = actors;
    const servers = [1, 2, 3].map((id) => ({
      get serving() {
        return cluster.brokers.get(id);
      },
    }));
    const agreement = new BrokerAgreement(servers);
    const invariants = new ReplicaInvariants(orders);
    cluster.world.afterEachEvent = () => {
      agreement.check();
      invariants.check([...cluster.brokers.values()]);
    };
    return story(actors);
  };
