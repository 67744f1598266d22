/** Bugs that are planted in the controller to test that the simulation finds them. */
import type { PlantedBug } from '../../support/mutation/planted-bug.ts';

const folder = 'broker/core/controller';

export const mutants: readonly PlantedBug[] = [
  {
    name: 'a replica stays in the ELR although the high watermark advances without it',
    file: `${folder}/partition-change.ts`,
    find: 'led.isr.length < leaderMinIsr(led, facts) ? led.eligibleLeaderReplicas : none',
    replace: 'led.eligibleLeaderReplicas',
    expects: /members of ISR and ELR have all committed records/,
    seed: 5,
  },
  {
    name: 'a replica that may have lost records can lead',
    file: `${folder}/partition-change.ts`,
    find: 'return complete.length > 0 ? complete : present;',
    replace: 'return complete.length > 9 ? complete : present;',
    expects: /members of ISR and ELR have all committed records/,
    seed: 14,
  },
  {
    name: 'the last replica is given up after an unclean stop',
    file: `${folder}/partition-change.ts`,
    find: 'return complete.length > 0 ? complete : present;',
    replace: 'return complete;',
    expects: /a partition with a complete log has a leader/,
  },
  {
    name: 'a replica on a new disk counts as complete',
    file: `${folder}/brokers/broker-registration.ts`,
    find: 'if (isLost) return { lostReplica: brokerId };',
    replace: '',
    expects: /members of ISR and ELR have all committed records/,
    seed: 4,
  },
  {
    name: 'an out-of-sync replica is elected without permission',
    file: `${folder}/partition-change.ts`,
    find: 'if (!facts.config.uncleanLeaderElectionEnable) return { ...partition, leader: noLeader };',
    replace: '',
    expects: /members of ISR and ELR have all committed records/,
  },
  {
    name: 'a reassignment never ends',
    file: `${folder}/partition-change.ts`,
    find: 'if (!isFinished) return partition;',
    replace: 'if (isFinished) return partition; return partition;',
    expects: /each reassignment ends/,
  },
  {
    name: 'a canceled reassignment drops the only replicas in sync',
    file: `${folder}/partition-change.ts`,
    find: 'remaining.length >= Math.max(1, Math.min(original.length, replicas.length)) &&',
    replace: '',
    expects: /a partition must keep a replica with its committed records/,
    seed: 8,
  },
  {
    name: 'a replica joins the ISR although its broker has restarted since it was in sync',
    file: `${folder}/isr-change.ts`,
    find: 'member.brokerEpoch === brokers.get(id)?.epoch',
    replace: 'member.brokerEpoch <= brokers.get(id)!.epoch',
    expects: /members of ISR and ELR have all committed records/,
    seed: 370,
  },
  {
    name: 'a proposal from before another change of the partition is accepted',
    file: `${folder}/isr-change.ts`,
    find: "return partitionEpoch < partition.partitionEpoch ? 'INVALID_UPDATE_VERSION' : undefined;",
    replace: 'return undefined;',
    expects: /members of ISR and ELR have all committed records/,
    seed: 47,
  },
  {
    name: 'the ELR stays when min.insync.replicas is lowered',
    file: `${folder}/config-change.ts`,
    find: 'if (decisive.length === 0) return records;',
    replace: 'if (decisive.length < 9) return records;',
    expects: /members of ISR and ELR have all committed records/,
    seed: 9,
  },
  {
    name: 'a returning broker does not lead the partitions that wait for it',
    file: `${folder}/brokers/broker-fencing.ts`,
    find: 'changes.adaptReplicasOf(broker.id);',
    replace:
      "if (record.type !== 'BrokerRegistrationChangeRecord' || record.value.fenced !== -1) changes.adaptReplicasOf(broker.id);",
    expects: /a partition with a complete log has a leader/,
  },
];
