/** Shows on stderr how far a command is that reads a bucket, and why it waits. */
import type { BucketArguments } from '../../broker/features/backups/real/restore.ts';
import { printable } from '../../common/base/printable.ts';
import { printMessage } from '../terminal/failure.ts';
import { startProgress } from '../terminal/progress.ts';

export function withProgress<T>(
  work: (onProgress: NonNullable<BucketArguments['onProgress']>) => Promise<T>,
): Promise<T> {
  const line = startProgress({ sharesTerminal: false });
  let progress: (() => string) | undefined;
  let lastRemark = '';
  // A line that wraps cannot be overwritten. So the remark after its semicolon gets lines of its own, once.
  const showOnTerminal = (text: string): void => {
    const width = (process.stderr.columns || 80) - 1;
    const [, head = text, remark = ''] = (text.length > width && /^(.*?); (.*)$/.exec(text)) || [];
    if (remark !== '' && remark !== lastRemark) {
      line.end();
      printMessage(remark);
      lastRemark = remark;
    }
    line.update(() => head.slice(0, width));
  };
  const show = (text: () => string): void =>
    process.stderr.isTTY ? showOnTerminal(printable(text())) : printMessage(text());
  const timer = setInterval(() => progress && show(progress), process.stderr.isTTY ? 200 : 5_000);
  return work((next) => (progress = next)).finally(() => {
    clearInterval(timer);
    line.end();
  });
}
