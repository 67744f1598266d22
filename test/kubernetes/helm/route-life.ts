/** A part of use-every-right.ts: a listener gets each kind of route in turn, which the API server checks by its schema. It needs no broker. */
import { apiVersion } from '../../../operator/api/v1alpha1/group.ts';
import { earlyTlsRouteDefinition, openShiftRouteDefinition } from '../e2e/foreign-definitions.ts';
import type { Installation } from './installation.ts';

const waitFlag = '--timeout=60s';

function clusterWith(type: string, fields: object = {}): object {
  const route = { host: 'kafka.example.com', brokerHost: 'kafka-{id}.example.com', ...fields };
  const listeners = [
    { name: 'internal', port: 9092 },
    { name: 'outside', port: 9094, type, tls: true, route },
  ];
  const spec = { replicas: 0, ipFamilyPolicy: 'PreferDualStack', listeners };
  return { apiVersion, kind: 'BrokerCluster', metadata: { name: 'routed' }, spec };
}

export async function routeLife(installation: Pick<Installation, 'ask' | 'apply'>): Promise<void> {
  const wait = (what: string, ...objects: readonly string[]): Promise<string> =>
    installation.ask('wait', `--for=${what}`, ...objects, waitFlag);
  const tlsRoutes = 'tlsroutes.gateway.networking.k8s.io';
  const routes = 'routes.route.openshift.io';
  await installation.ask('create', '-f', await earlyTlsRouteDefinition());
  await installation.apply(await openShiftRouteDefinition());
  await wait('condition=Established', `crd/${tlsRoutes}`, `crd/${routes}`);
  await installation.apply(clusterWith('TLSRoute', { parentRef: { name: 'public', sectionName: 'tls' } }));
  await wait('create', `${tlsRoutes}/routed-outside`);
  await wait(
    'jsonpath={.spec.ipFamilyPolicy}=PreferDualStack',
    'service/routed-outside',
    'service/routed-brokers',
  );
  await installation.apply(clusterWith('Route'));
  await wait('create', `${routes}/routed-outside`);
  await installation.apply(clusterWith('Ingress', { className: 'nginx' }));
  await wait('create', 'ingress/routed-outside');
  await wait('delete', `${tlsRoutes}/routed-outside`, `${routes}/routed-outside`);
  await installation.ask('delete', 'brokercluster/routed', waitFlag);
  await wait('delete', 'ingress/routed-outside');
}
