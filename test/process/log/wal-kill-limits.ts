// Settings that wal-writer.ts and wal-kill.test.ts share.

import type { WalLimits } from '../../../broker/log/wal/wal-ring.ts';

export const walKillLimits: WalLimits = {
  fileBytes: 1 << 20,
  filesMax: 4,
  groupBytes: 1 << 16,
  batchBytesMax: 1 << 17,
  pendingBytesMax: 1 << 20,
};

export const walKillTopic = 'Z42AILwwQ1yZdf890ykzoA';
