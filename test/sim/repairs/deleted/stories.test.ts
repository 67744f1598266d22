// Runs the stories of deleted ranges.

import { test } from 'node:test';
import { stories } from './stories.ts';

for (const [title, story] of Object.entries(stories)) test(title, story);
