// Read-only state that command handlers of the controller may use.

import type { BrokerId, Offset, WallMs } from '../../../common/base/brand.ts';
import type { UserScramCredentialRecord } from '../../../common/protocol/generated/record/user-scram-credential-record.ts';
import type { ConfigCache } from '../config/config-cache.ts';
import type { MetadataImage } from '../metadata/image.ts';

export interface ControllerView {
  readonly image: MetadataImage;
  /** Effective configurations of the broker that runs this controller. They give topics their defaults. */
  readonly configs: ConfigCache;
  /** The node that runs this controller. */
  readonly nodeId: BrokerId;
  /** The users that a new cluster starts with. */
  readonly firstCredentials: readonly UserScramCredentialRecord[];
  /** The disk of this node ignores upper and lower case in names. */
  readonly diskIgnoresCase: boolean;
  readonly now: WallMs;
  /** Offset that the first record of this decision will have. */
  readonly nextOffset: Offset;
  /**
   * Offset of the last registration change of `id`. A broker at this offset also knows the leader changes of that decision.
   */
  readonly registrationOffset: (id: BrokerId) => Offset;
}
