// A new cluster of three or more brokers has 3 as the default of `default.replication.factor`. A mark in its
// metadata tells it from a cluster of an older release, or of Apache Kafka, whose default stays 1.
//
// The mark is stored as a configuration of all brokers, because other releases keep an unknown name and
// ignore it. A stored `default.replication.factor` would instead override the files of the brokers.

import type { ConfigValues } from '../metadata/configs.ts';

/** Its value is `pending` until the cluster has had three brokers, and `on` from then on. */
export const replicatedMark = 'caudal.replicated.default';

export const defaultFactorConfig = 'default.replication.factor';

export const replicatedFactor = 3;

/** `cluster` has the dynamic configurations of all brokers. */
export const hasReplicatedDefault = (cluster: ConfigValues): boolean => cluster.get(replicatedMark) === 'on';
