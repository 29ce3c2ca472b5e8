// Watches the displayed folder. The page has one watch, and none while its tab is hidden, because a browser shares
// six connections per host between all tabs.

import { effect, signal } from '@preact/signals';
import { type ActiveMember, apiUrl, type Change, targetPath } from './api';
import { fromBase64, type Key, parentFolder, toBase64 } from './keys';
import { notify } from './notification';
import { currentRoute } from './route';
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
export const watchState = signal<'connecting' | 'live' | 'paused' | 'stopped'>('connecting');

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
  return target && !screen ? `${target} ${toBase64(folder ?? parentFolder(key ?? ''))}` : '';
}

const watchScope = signal('');
let lastRevision = 0; // A new watch resumes after this revision, so that no change is missed.

export function startWatching() {
  effect(() => {
    const newScope = scopeOfRoute();
    if (newScope === watchScope.peek()) return;
    lastRevision = 0;
    recentChanges.value = [];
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

function openWatch(target: string, prefix: string) {
  watchState.value = 'connecting';
  const source = new EventSource(apiUrl(targetPath(target, 'watch'), { prefix, revision: lastRevision }));
  source.onopen = () => {
    watchState.value = 'live';
    watchGeneration.value++;
    void getTree(target).refresh(fromBase64(prefix));
  };
  source.onmessage = (event) => applyChange(target, JSON.parse(event.data));
  source.addEventListener('member', (event) => {
    const status: ActiveMember = JSON.parse(event.data);
    const { away: unavailable } = status;
    if (unavailable && unavailable !== activeMember.peek()?.away)
      notify(`${memberName(unavailable)} does not answer. ${memberName(status.member)} answers instead.`);
    activeMember.value = status;
  });
  source.addEventListener('failed', (event) => {
    source.close();
    // The missed changes were compacted, so restart from the current revision.
    if (JSON.parse(event.data).code === 'compacted') [lastRevision, restartCount.value] = [0, restartCount.peek() + 1];
    else watchState.value = 'stopped';
  });
  source.onerror = () => {
    watchState.value = source.readyState === EventSource.CLOSED ? 'stopped' : 'connecting';
  };
  return () => source.close();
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
  // Skip duplicates: when EventSource reconnects automatically, it requests the same revisions again.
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
  if (change.more) void tree.refresh(fromBase64(watchScope.peek().split(' ')[1]));
  tree.invalidate();
  recentChanges.value = [change, ...recentChanges.value].slice(0, maxRecentChanges);
}
