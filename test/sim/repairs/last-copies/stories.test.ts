// Runs the stories of repairs whose last intact copy is hard to reach.

import { test } from 'node:test';
import { stories } from './stories.ts';

for (const [title, story] of Object.entries(stories)) test(title, story);
