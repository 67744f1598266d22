// The access rules for requests to the schema registry. Their caller may be connected to another broker. Nothing is logged here, because
// lists ask about each subject. The HTTP server writes the refusals to the audit log.

import { clusterResourceName } from '../../../../common/protocol/acl-codes.ts';
import type { RegistryRights } from './service-ports.ts';
import type { Authorizer } from '../../../server/access/authorizer.ts';

export function registryRights(authorizer: Pick<Authorizer, 'allows'> | undefined): RegistryRights {
  return {
    onTopic: (caller, right, topic) => authorizer?.allows(caller, right, 'Topic', topic) ?? true,
    mayAlterClusterConfigs: (caller) =>
      authorizer?.allows(caller, 'AlterConfigs', 'Cluster', clusterResourceName) ?? true,
  };
}
