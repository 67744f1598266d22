// A cluster that starts from copied data folders or volume snapshots has forgotten the producer ids that it gave after the copy. Their
// producers may still run. If a new one got such an id, a log could acknowledge a batch of one as a retry of the other, and drop it.
//
// So a controller skips ids if its folder has moved since its last skip. A snapshot looks like a reboot, so a reboot counts too. The file
// `caudal-place` has the place. A cluster with a bucket has its own skip from its first term on (`remote/owner/copy-skip.ts`).

import { type Disk, DiskError, type FolderPlace } from '../../../common/port/disk.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import { copyProducerIdJump, restoreStateOf } from '../../core/metadata/feature-records/restore-state.ts';
import { readTextIfAny, writeCheckedFile } from '../../log/files/atomic-file.ts';
import { type ControllerGate, ProposalError } from './controller-gate.ts';

export class ProducerIdSkip {
  readonly #disk: Disk;
  readonly #path: string;
  readonly #text: string;
  readonly #hasBucket: boolean;
  #isDue: boolean;

  /** Call it before the logs are opened. A folder with a write-ahead log has been used, so it may be a copy even without the file. */
  constructor(disk: Disk, directory: string, { folder, mount }: FolderPlace, hasBucket: boolean) {
    this.#hasBucket = hasBucket;
    this.#disk = disk;
    this.#path = `${directory}/caudal-place`;
    this.#text = `${folder}\n${mount}\n`;
    const stored = this.#storedPlace();
    const isNew = stored === undefined && !disk.exists(`${directory}/wal`);
    this.#isDue = !isNew && stored !== this.#text;
    if (isNew && !hasBucket) this.#storePlace();
  }

  /** Call it before a new controller gets other commands. After a failure, the next call or start tries again. */
  async run(controller: ControllerGate, image: MetadataImage): Promise<void> {
    if (!this.#isDue || (this.#hasBucket && restoreStateOf(image).term > 0)) return;
    try {
      await controller.propose('skipProducerIds', { countMin: copyProducerIdJump });
    } catch (error) {
      if (error instanceof ProposalError) return;
      throw error;
    }
    this.#isDue = false;
    this.#storePlace();
  }

  #storedPlace(): string | undefined {
    try {
      return readTextIfAny(this.#disk, this.#path);
    } catch (error) {
      if (error instanceof DiskError) return 'unreadable';
      throw error;
    }
  }

  /** A broker must also start on a full disk. A wrong content only costs another skip. */
  #storePlace(): void {
    try {
      writeCheckedFile(this.#disk, this.#path, new TextEncoder().encode(this.#text));
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
    }
  }
}
