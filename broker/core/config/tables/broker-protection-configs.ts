// Broker configurations that promise a protection which Caudal does not have, such as policy classes. So only the default and an empty
// value are accepted: a cluster must not look protected when it is not.

import { definitionsFromRows, type BrokerConfigDefinition } from '../config-definition.ts';

export const brokerProtectionConfigDefinitions: readonly BrokerConfigDefinition[] = [
  ...definitionsFromRows({ unsupported: 'delegation tokens are not served yet' }, [
    ['delegation.token.expiry.check.interval.ms', 'long', '3600000', 'low', 'read-only', { min: 1 }],
    ['delegation.token.expiry.time.ms', 'long', '86400000', 'medium', 'read-only', { min: 1 }],
    ['delegation.token.max.lifetime.ms', 'long', '604800000', 'medium', 'read-only', { min: 1 }],
    ['delegation.token.secret.key', 'password', null, 'medium', 'read-only'],
  ]),
  ...definitionsFromRows({ unsupported: 'Caudal loads no Java classes' }, [
    ['alter.config.policy.class.name', 'class', null, 'low', 'read-only'],
    [
      'principal.builder.class',
      'class',
      'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder',
      'medium',
      'per-broker',
    ],
    ['client.quota.callback.class', 'class', null, 'low', 'read-only'],
    ['create.topic.policy.class.name', 'class', null, 'low', 'read-only'],
  ]),
];
