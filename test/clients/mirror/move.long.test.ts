// A company moves its applications from Apache Kafka to Caudal, while brokers of both clusters are killed.

import { test } from 'node:test';
import { skipWithout } from '../../support/toolchain.ts';
import { assertCompanyMoves, type BrokerKill } from './move/company-move.ts';

const skip = await skipWithout('java');

const sourceController: BrokerKill = { cluster: 'source', role: 'controller' };
const caudalController: BrokerKill = { cluster: 'caudal', role: 'controller' };
const sourceLeader = (topic: string): BrokerKill => ({ cluster: 'source', role: { leaderOf: topic } });
const caudalLeader = (topic: string): BrokerKill => ({ cluster: 'caudal', role: { leaderOf: topic } });

test('applications move from Kafka 4.4 with KRaft, and no record is lost or doubled', { skip }, (context) =>
  assertCompanyMoves(context, {
    source: '4.4',
    recordsPerSecond: 100,
    groupProtocol: 'consumer',
    keepsStateFolder: true,
    kills: {
      copy: [sourceLeader('totals'), caudalLeader('totals')],
      'move producers': [sourceController, caudalController],
      'move group': [sourceController, caudalController],
      'promote ledger': [sourceController, { ...caudalLeader('payments'), duringPromotionOf: 'payments' }],
      'promote rest': [sourceLeader('orders'), caudalController],
      'work on': [caudalController],
    },
  }),
);

test(
  'applications move from Kafka 3.9.1 under load and kills, and no record is lost or doubled',
  { skip },
  (context) =>
    assertCompanyMoves(context, {
      source: '3.9.1',
      recordsPerSecond: 20,
      groupProtocol: 'classic',
      keepsStateFolder: false,
      kills: {
        'move group': [
          { cluster: 'source', role: 'controller', staysAway: true },
          { cluster: 'caudal', role: { leaderOf: 'orders' } },
        ],
        'promote rest': [{ cluster: 'caudal', role: 'controller', duringPromotionOf: 'orders' }],
      },
    }),
);
