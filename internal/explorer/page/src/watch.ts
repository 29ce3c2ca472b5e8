// Watches the displayed folder. The page has one watch, and none while its tab is hidden, because a browser shares
// six connections per host between all tabs.

import { effect, signal } from '@preact/signals';
import { type ActiveMember, type ApiError, type Change, findTarget, streamEvents, targetPath, toApiError } from './api';
import { fromBase64, type Key, parentFolder, toBase64 } from './keys';
import { notify } from './notification';
import { currentRoute } from './route';
import { onNewTimeline } from './timeline';
import { getTree } from './tree';

export type ReceivedChange = {
  key: Key;
  verb: 'created' | 'changed' | 'deleted';
  deleted: boolean;
  modified: number;
  more: number;
  time: Date;
};

// recentChanges lists the latest changes in the watched folder, newest first.
export const recentChanges = signal<ReceivedChange[]>([]);

// batchedChanges follows recentChanges with a short delay. Large views read it, so that they render once for a burst
// of changes.
export const batchedChanges = signal<ReceivedChange[]>([]);

export const watchState = signal<'connecting' | 'live' | 'paused' | 'stopped'>('connecting');

// watchFailure is the reason why the watch has stopped. It stays until a watch succeeds.
export const watchFailure = signal<ApiError>();

// watchGeneration increases whenever a watch opens. Data that was read earlier may be stale.
export const watchGeneration = signal(0);

// activeMember names the member that serves reads, and the member that is unavailable, if any.
export const activeMember = signal<ActiveMember>();

// memberName shortens an endpoint to its pod name, or to its IP address and port.
export function memberName(endpoint: string) {
  const { host } = new URL(endpoint);
  return /^[\d.:]+$|^\[/.test(host) ? host : host.split('.')[0];
}

const maxRecentChanges = 200;
const isTabVisible = signal(!document.hidden);
const restartCount = signal(0);
document.addEventListener('visibilitychange', () => {
  isTabVisible.value = !document.hidden;
});

// restartWatch opens a new watch after an error.
export const restartWatch = () => {
  restartCount.value++;
};

// scopeOfRoute returns the target and folder to watch, separated by a space. It is empty on screens without a
// watch.
function scopeOfRoute() {
  const { target, screen, folder, key } = currentRoute.value;
  const known = findTarget(target);
  return known && !known.snapshot && !known.past && !screen
    ? `${target} ${toBase64(folder ?? parentFolder(key ?? ''))}`
    : '';
}

const watchScope = signal('');
let lastRevision = 0; // A new watch resumes after this revision, so that no change is missed.

function forgetChanges() {
  lastRevision = 0;
  recentChanges.value = [];
  batchedChanges.value = [];
  watchFailure.value = undefined;
}

export function startWatching() {
  onNewTimeline(() => {
    forgetChanges();
    restartWatch();
  });
  effect(() => {
    const newScope = scopeOfRoute();
    if (newScope === watchScope.peek()) return;
    forgetChanges();
    if (newScope.split(' ')[0] !== watchScope.peek().split(' ')[0]) activeMember.value = undefined;
    watchScope.value = newScope;
  });
  effect(() => {
    void restartCount.value;
    const [target, prefix] = watchScope.value.split(' ');
    if (!target) return;
    if (!isTabVisible.value) {
      watchState.value = 'paused';
      return;
    }
    return openWatch(target, prefix);
  });
}

const reconnectMilliseconds = 2000;

function openWatch(target: string, prefix: string) {
  watchState.value = watchFailure.peek() ? 'stopped' : 'connecting';
  const controller = new AbortController();
  let timer = 0;
  readWatch(target, prefix, controller.signal).catch((reason) => {
    if (controller.signal.aborted) return;
    const failure = toApiError(reason);
    if (failure.code === 'compacted' && lastRevision) {
      lastRevision = 0; // The missed changes are gone, so restart from the current revision.
      return restartWatch();
    }
    watchState.value = 'stopped';
    watchFailure.value = failure;
    activeMember.value = undefined;
    if (['unavailable', 'compacted', 'hibernated', 'deleted'].includes(failure.code))
      timer = window.setTimeout(restartWatch, reconnectMilliseconds);
  });
  return () => {
    controller.abort();
    clearTimeout(timer);
  };
}

async function readWatch(target: string, prefix: string, signal: AbortSignal) {
  const query = { prefix, revision: lastRevision };
  for await (const { name, data } of streamEvents(targetPath(target, 'watch'), query, signal)) {
    if (name === 'member') applyStatus(target, data);
    else applyChange(target, data);
  }
}

// applyStatus handles the server's report that etcd answers. Only this report makes the page live.
function applyStatus(target: string, status: ActiveMember) {
  const previous = activeMember.peek();
  if (status.away && status.away !== previous?.away)
    notify(`${memberName(status.away)} does not answer. ${memberName(status.member)} answers instead.`);
  activeMember.value = status;
  if (status.revision !== previous?.revision) getTree(target).refresh();
  if (watchState.peek() === 'live') return;
  watchState.value = 'live';
  watchFailure.value = undefined;
  watchGeneration.value++;
}

// onDroppedChanges calls reload after the server's rate limit has dropped changes, because any key may be
// affected. It returns a function that unsubscribes.
export function onDroppedChanges(reload: () => void) {
  let timer = 0;
  const unsubscribe = recentChanges.subscribe(([latest]) => {
    if (latest?.more)
      timer ||= window.setTimeout(() => {
        timer = 0;
        reload();
      }, 2000);
  });
  return () => {
    unsubscribe();
    clearTimeout(timer);
  };
}

function applyChange(target: string, { key, modified, created, deleted, more }: Change) {
  // Skip duplicates: after a failover, the server may send a part of a revision again.
  if (recentChanges.peek().some((existing) => existing.modified === modified && existing.key === fromBase64(key)))
    return;
  const change = {
    key: fromBase64(key),
    modified,
    deleted: !!deleted,
    more: more ?? 0,
    time: new Date(),
    verb: deleted ? ('deleted' as const) : created ? ('created' as const) : ('changed' as const),
  };
  lastRevision = Math.max(lastRevision, modified);
  const tree = getTree(target);
  tree.applyChange(change);
  tree.invalidate();
  recentChanges.value = [change, ...recentChanges.value].slice(0, maxRecentChanges);
  scheduleBatch();
}

const batchMilliseconds = 100;
let batchTimer = 0;

function scheduleBatch() {
  batchTimer ||= window.setTimeout(() => {
    batchTimer = 0;
    batchedChanges.value = recentChanges.peek();
  }, batchMilliseconds);
}
