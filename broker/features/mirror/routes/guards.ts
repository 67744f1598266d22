// The guard of AlterMirror. Each change goes to the audit log, with the names of its settings but never with their values.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type {
  AlterMirrorRequest,
  AlterMirrorResponse,
} from '../../../../common/protocol/generated/alter-mirror.ts';
import { mirrorMemoryConfig } from '../../../../common/protocol/operator-memory.ts';
import type { Guard } from '../../../server/access/guard.ts';
import type { Guards } from '../../../server/access/guard-catalog.ts';

/**
 * These settings need Alter on the cluster even with an empty `acls.include`: the operator may turn the copy of ACLs on again. It restores
 * an `acls.include` of its spec, and removes the settings that `caudal.operator.memory` names.
 */
const lastingSettings = [mirrorMemoryConfig, 'acls.exclude'];

/**
 * A mirror copies ACLs. So a person who chooses its source cluster, or its ACLs, could give themselves any right. Such a request needs the
 * right that CreateAcls needs.
 */
function mayChangeAcls({ action, configs, deletesRevokedAcls }: AlterMirrorRequest): boolean {
  if (action !== 'create' && action !== 'alter') return deletesRevokedAcls;
  if (configs.some(({ name, value }) => lastingSettings.includes(name) && Boolean(value))) return true;
  // An empty `acls.include` copies no ACLs.
  if (configs.some(({ name, value }) => name === 'acls.include' && value === '')) return false;
  // Only the settings `topic.*`, `topics.*`, `groups.*` and `caudal.*` need no such right. `caudal.source.*` does need it.
  return (
    action === 'create' || configs.some(({ name }) => !/^(caudal(?!\.source\.)|topics?|groups)\./.test(name))
  );
}

function contentOf({ action, configs, topics }: AlterMirrorRequest): string {
  const subjects = configs.length > 0 ? configs.map(({ name }) => name) : topics;
  return subjects.length === 0 ? action : `${action}: ${subjects.join(', ')}`;
}

export const alterMirrorGuard = ({
  after,
  onCluster,
  whole,
  denial,
}: Guards): Guard<AlterMirrorRequest, AlterMirrorResponse> =>
  after(
    onCluster(
      'AlterConfigs',
      whole((request: AlterMirrorRequest, call) =>
        mayChangeAcls(request) ? denial(call, 'Alter', 'Cluster') : undefined,
      ),
    ),
    (response, call, request) => {
      if (response.errorCode === errorCode.NONE && !request.validateOnly)
        call.onChanged(`Mirror:${request.name}`, contentOf(request));
    },
  );
