// What was read on one timeline of a cluster is not true on the next. So the screens are keyed by timelineChanges, and
// each cache that outlives its screen uses onNewTimeline.

import { signal } from '@preact/signals';

export const timelineChanges = signal(0);

const cacheResets: (() => void)[] = [];

export function onNewTimeline(resetCache: () => void) {
  cacheResets.push(resetCache);
}

// dropViews makes the page read everything again. Drafts stay, because they are the user's work.
export function dropViews() {
  for (const resetCache of cacheResets) resetCache();
  timelineChanges.value++;
}
