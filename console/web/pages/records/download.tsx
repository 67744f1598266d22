/** Downloads the selection of the view. The browser writes the file, so the page holds none of it. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import { apiUrl, unchecked } from '../../data/api.ts';
import { setQuery } from '../../shell/router.tsx';
import { SelectField, TextField } from '../../ui/controls.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import type { RecordView } from './view.ts';

const formats = [
  { value: 'ndjson', label: 'NDJSON' },
  { value: 'csv', label: 'CSV' },
] as const;

export function DownloadDialog({ topic, view }: { topic: string; view: RecordView }): JSX.Element {
  const [format, setFormat] = useState<'ndjson' | 'csv'>('ndjson');
  const [limit, setLimit] = useState('1000');
  const run = async (): Promise<void> => {
    const href = apiUrl('GET /topics/:topic/records/export', {
      params: { topic },
      query: { ...view.selection, ...view.filter, format, limit: unchecked(limit || undefined) },
    });
    Object.assign(document.createElement('a'), { href, download: '' }).click();
  };
  return (
    <Dialog
      title="Download records"
      onClose={() => setQuery({ download: undefined })}
      submit={{ label: 'Download', run, disabled: !/^(?:[1-9]\d*)?$/.test(limit) }}
    >
      <p>
        The file has whole records, {view.isNewestFirst ? 'newest' : 'oldest'} first, with the start,
        partitions and filters of this view. If a part cannot be read, the download fails.
      </p>
      <div class="fields">
        <SelectField label="Format" value={format} options={formats} onChange={setFormat} />
        <TextField
          label="Records at most"
          type="number"
          value={limit}
          onChange={setLimit}
          placeholder="All"
        />
      </div>
    </Dialog>
  );
}
