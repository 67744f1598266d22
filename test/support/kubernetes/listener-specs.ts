/** Specs of a BrokerCluster with routes, own certificates and IP families: one for each validation rule. */
const inside = { name: 'inside', port: 9092 };
const route = { host: 'kafka.example.com', brokerHost: 'kafka-{id}.example.com' };
const routed = { name: 'outside', port: 9094, type: 'Route', tls: true, route };

/** A spec, the path of its error below `.spec`, and the message. */
type InvalidSpec = readonly [object, string, string];

const outside = (fields: object, message: string, below = ''): InvalidSpec => [
  { listeners: [inside, { ...routed, ...fields }] },
  `.listeners[1]${below}`,
  message,
];
const internal = (fields: object, message: string): InvalidSpec => [
  { listeners: [{ ...inside, ...fields }] },
  '.listeners[0]',
  message,
];

export const invalidListeners: readonly InvalidSpec[] = [
  outside(
    { type: 'NodePort' },
    'route is required for the types TLSRoute, Ingress and Route, and not allowed otherwise',
  ),
  outside(
    { tls: false },
    'route needs tls: true, because the proxy reads the host name from the TLS handshake',
  ),
  outside(
    { type: 'TLSRoute' },
    'route.parentRef is required for the type TLSRoute, and not allowed otherwise',
  ),
  outside({ route: { ...route, className: 'a' } }, 'route.className is for listeners of type Ingress'),
  outside(
    { advertisedHost: 'a' },
    'route excludes advertisedHost and nodePort: brokers advertise route.brokerHost and route.port',
  ),
  outside(
    { route: { ...route, host: 'a.example.com:443' } },
    'must be a host name in lower case, such as kafka.example.com',
    '.route.host',
  ),
  outside(
    { route: { ...route, brokerHost: 'a.example.com' } },
    'must be a host name with {id} before its first dot, such as kafka-{id}.example.com',
    '.route.brokerHost',
  ),
  outside(
    { alternativeNames: ['*.example.com', 'fd00::1', 'a:443'] },
    'must be a host name or an IP address, in lower case and without a port',
    '.alternativeNames[2]',
  ),
  outside({ clientCaSecretRef: { name: 'a' } }, 'clientCaSecretRef needs authentication: tls'),
  outside(
    { authentication: 'tls', clientCaSecretRef: { name: 'a', userNames: ['shop-*', 'CN=shop'] } },
    'must be a name without CN=, such as shop or shop-*',
    '.clientCaSecretRef.userNames[1]',
  ),
  internal({ certificateSecretRef: { name: 'a' } }, 'certificateSecretRef needs tls: true'),
  internal({ alternativeNames: ['a'] }, 'alternativeNames needs tls: true'),
  internal({ ipFamilies: ['IPv6'] }, 'listeners of type Internal share their Services: set spec.ipFamilies'),
  internal(
    { ipFamilyPolicy: 'SingleStack' },
    'listeners of type Internal share their Services: set spec.ipFamilyPolicy',
  ),
  [
    { ipFamilies: ['IPv6', 'IPv4'] },
    '',
    'two ipFamilies must differ, and need ipFamilyPolicy: PreferDualStack or RequireDualStack',
  ],
  [
    { listeners: [inside, routed, { ...routed, name: 'other', port: 9095 }] },
    '.listeners',
    'two listeners have the same route.host or route.brokerHost',
  ],
];
