/** Collects everything that a build offers. The same code reads a release and today's source, so their lists can be compared. */
import { caudalPeer } from '../../../support/caudal.ts';
import { reservePort } from '../../../support/reserved-port.ts';
import type { Build } from '../releases.ts';
import { commandOffers, kafkaToolOffers } from './commands.ts';
import { exportOffers } from './exports.ts';
import { chartOffers, metricOffers, resourceOffers } from './files.ts';
import { compact, type NamedOffer, type Offers } from './offer.ts';
import { jsonOffers } from './outputs.ts';
import { adminOffers, apiOffers, consoleOffers, registryOffers } from './routes.ts';
import { settingOffers } from './settings.ts';

async function offersOfBroker({ root, program }: Build, known: Offers): Promise<readonly NamedOffer[]> {
  const controller = known.has('flag caudal broker --controller')
    ? `127.0.0.1:${await reservePort()}`
    : undefined;
  const wanted = {
    'group.initial.rebalance.delay.ms': '0',
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  const broker = await caudalPeer({
    program,
    args: [
      '--node-id',
      '1',
      ...(controller === undefined ? [] : ['--controller', controller, '--peers', controller]),
    ],
    settings: Object.fromEntries(
      Object.entries(wanted).filter(([name]) => known.has(`setting broker ${name}`)),
    ),
  });
  try {
    await broker.start();
    return [
      ...(await adminOffers(broker.admin)),
      ...(known.has('flag caudal console --listen') ? await consoleOffers(broker) : []),
      ...(known.has('setting broker caudal.registry.listener') ? await registryOffers(root) : []),
      ...(await apiOffers('broker', broker.bootstrap)),
      ...(controller === undefined ? [] : await apiOffers('controller', controller)),
      ...(await jsonOffers(broker, known)),
    ];
  } finally {
    await broker.remove();
  }
}

export async function offersOf(build: Build): Promise<Offers> {
  const { root } = build;
  const defined = [
    ...(await commandOffers(root)),
    ...(await kafkaToolOffers(root)),
    ...(await settingOffers(root)),
    ...metricOffers(root),
    ...resourceOffers(root),
    ...chartOffers(root),
    ...exportOffers(root),
  ];
  const all = [...defined, ...(await offersOfBroker(build, new Map(defined)))];
  return new Map(all.map(([name, offer]) => [name, compact(offer)]));
}
