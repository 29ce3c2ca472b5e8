// Follows the timeline and the revision of the displayed cluster.

import { batch, computed, effect, signal } from '@preact/signals';
import { findComparedCluster, findTarget, targetPath } from './api';
import type { Position } from './apitypes';
import { poll } from './monitor';
import { notify } from './notification';
import { currentRoute } from './route';
import { dropViews } from './timeline';

// position is undefined while the cluster does not answer, and for a snapshot without a cluster.
export const position = signal<Position>();

// lastTimelines has an entry for each visited cluster, because its caches stay while the user looks at another.
const lastTimelines = new Map<string, string>();

function applyPosition(cluster: string, current?: Position) {
  position.value = current;
  if (!current) return;

  const previous = lastTimelines.get(cluster) ?? current.timeline;
  lastTimelines.set(cluster, current.timeline);
  if (previous === current.timeline) return;

  dropViews();
  notify('The cluster was restored or replaced. All views now show its new timeline.');
}

// A past revision and a snapshot depend on the cluster that they are compared with.
const followedCluster = computed(() => {
  const target = findTarget(currentRoute.value.target);
  if (!target) return '';
  return (target.snapshot || target.past ? findComparedCluster(target)?.id : target.id) ?? '';
});

effect(() => {
  const cluster = followedCluster.value;
  position.value = undefined;
  if (cluster) return poll<Position>(targetPath(cluster), 2000, (now) => batch(() => applyPosition(cluster, now)));
});
