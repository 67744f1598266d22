// The configurations of a topic whose names begin with `caudal.`. `topic-configs.ts` has the others.

import { performanceNames } from '../../../../common/base/performance-level.ts';

export const ownTopicConfigDefinitions = [
  {
    name: 'caudal.fold.grace.ms',
    type: 'long',
    default: '900000',
    valid: { min: 1000 },
    importance: 'low',
    documentation:
      'Time for which a topic with fewer partitions still serves clients that use the old count, after their last write to a closed partition. It must be longer than the metadata age plus the delivery timeout of the producers.',
    synonyms: [],
  },
  {
    name: 'caudal.balance.enable',
    type: 'boolean',
    default: 'true',
    importance: 'low',
    documentation:
      'With false, automatic balancing does not reassign the replicas of this topic. They still leave a broker that is drained or gone.',
    synonyms: [],
  },
  {
    name: 'caudal.offset.gap',
    type: 'long',
    default: '-1',
    valid: { min: -1, max: 1_099_511_627_776 },
    importance: 'low',
    documentation:
      'Number of offsets that a partition skips after a restore, a failover or an unclean leader election, so that no new record gets the offset of a lost one. -1: estimated from the recent rate, and at least 10,000. 0: no gap.',
    synonyms: [{ name: 'caudal.log.offset.gap', scale: 1 }],
  },
  {
    name: 'caudal.ordering',
    type: 'string',
    default: 'bestEffort',
    valid: { oneOf: ['bestEffort', 'strict'] },
    importance: 'medium',
    documentation:
      'Order of the records of a key when the number of partitions changes. strict: consumers get a record in its new partition only when all groups have committed the records in the old one.',
    synonyms: [],
  },
  {
    name: 'caudal.ordering.barrier',
    type: 'string',
    default: '',
    valid: { bytesMax: 64 },
    importance: 'low',
    documentation:
      'Written by the cluster: time, old and new number of partitions of the last change with caudal.ordering=strict.',
    synonyms: [],
  },
  {
    name: 'caudal.ordering.outcome',
    type: 'string',
    default: '',
    valid: { bytesMax: 1024 },
    importance: 'low',
    documentation:
      'Written by the cluster: time of the last order barrier that has ended, and the reason if it was given up.',
    synonyms: [],
  },
  {
    name: 'caudal.ordering.timeout.ms',
    type: 'long',
    default: '1800000',
    valid: { min: 2000 },
    importance: 'medium',
    documentation:
      'Time after a change of the partitions at which caudal.ordering=strict gives up. Producers must notice new partitions within half of it.',
    synonyms: [],
  },
  {
    name: 'caudal.owner',
    type: 'string',
    default: '',
    valid: { bytesMax: 512 },
    importance: 'low',
    documentation:
      'Kubernetes resource that manages the topic, as kind/namespace/name/uid; empty if there is none. It is set when the topic is created, so if two resources have the same topic name, the first one owns the topic. It does not prevent changes by others.',
    synonyms: [],
  },
  {
    name: 'caudal.performance',
    type: 'int',
    default: '0',
    valid: { min: 0, max: 100, names: performanceNames as Readonly<Record<string, number>> },
    importance: 'medium',
    documentation:
      'Trades latency for throughput; latency means 0, balanced 50, throughput 100. At 100, small writes wait up to 40 ms to share an fsync, and fetches with fetch.min.bytes=1 wait up to 50 ms for 1 MB.',
    synonyms: [],
  },
  {
    name: 'caudal.record.validation',
    type: 'string',
    default: 'sampled',
    valid: { oneOf: ['sampled', 'always'] },
    importance: 'low',
    documentation:
      'Batches whose records are validated one by one before they are stored. sampled: the first batches of each connection, some of the later ones, and all with an implausible header. always: every batch; a compressed batch then costs the broker several times as much CPU.',
    synonyms: [],
  },
  {
    name: 'caudal.replication.factor',
    type: 'int',
    default: '0',
    valid: { min: 0, max: 100 },
    importance: 'medium',
    documentation:
      'Desired replication factor: the number of replicas of each partition. The cluster adds or removes replicas until it is reached. 0: the number stays as it is.',
    synonyms: [],
  },
  {
    name: 'caudal.retention.keep.bytes',
    type: 'long',
    default: '-1',
    valid: { min: -1 },
    importance: 'medium',
    documentation:
      'Size of a partition above which caudal.retention.keep.for keeps no more records; -1 means no limit but the disk.',
    synonyms: [],
  },
  {
    name: 'caudal.retention.keep.for',
    type: 'list',
    default: '',
    importance: 'medium',
    documentation:
      'Consumer groups whose unread records outlive retention.ms and retention.bytes, while a tenth of each disk is free. Their offsets do not expire.',
    synonyms: [],
  },
  {
    name: 'caudal.retention.keep.ms',
    type: 'long',
    default: '2419200000',
    valid: { min: -1 },
    importance: 'medium',
    documentation: 'Age above which caudal.retention.keep.for no longer keeps a record; -1 means no limit.',
    synonyms: [],
  },
  {
    name: 'caudal.retention.paused',
    type: 'boolean',
    default: 'false',
    importance: 'medium',
    documentation:
      'With true, retention.ms deletes no records while a tenth of each disk is free, and the committed offsets of the topic do not expire. A point-in-time restore sets it.',
    synonyms: [{ name: 'caudal.log.retention.paused', scale: 1 }],
  },
] as const;
