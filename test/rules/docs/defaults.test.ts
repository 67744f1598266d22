/** The page about production shows the defaults of the settings tables. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { brokerConfigs, groupConfigs } from '../../../broker/core/config/config-tables.ts';
import { root } from '../../support/repository.ts';
import { tableRowsOf } from './markdown.ts';

/** Returns the cell that the page must have for the default of this setting. */
function defaultCell(settingCell: string): string {
  const name = settingCell.replaceAll('`', '');
  const definition = brokerConfigs.get(name) ?? groupConfigs.get(name);
  assert.ok(definition !== undefined, `${name} is no setting of a broker or a group`);
  return definition.default === null || definition.default === '' ? 'none' : `\`${definition.default}\``;
}

test('each default on the page about production is that of its setting', () => {
  const rows = tableRowsOf(readFileSync(join(root, 'docs/operate/production.md'), 'utf8'), 'Setting');
  assert.deepEqual(
    rows.map(([setting, shown]) => [setting, shown]),
    rows.map(([setting]) => [setting, defaultCell(setting!)]),
  );
});
