// Runs the stories of neighbouring batches that are damaged at once.

import { test } from 'node:test';
import { stories } from './stories.ts';

for (const [title, story] of Object.entries(stories)) test(title, story);
