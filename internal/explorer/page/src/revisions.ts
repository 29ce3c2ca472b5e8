// Loads the revisions of a key, page by page.

import { useEffect, useMemo, useRef } from 'preact/hooks';
import { fetchHistory, toApiError, type Value } from './api';
import type { History } from './apitypes';
import type { Key } from './keys';
import { useRequest } from './request';
import type { Route } from './route';

const oldestRevision = ({ values }: History) => values.at(-1)!.modified;

const append = (newer: History, older: History): History => ({ ...older, values: [...newer.values, ...older.values] });

// useRevisions returns the newest values of a key, at least down to those that the route selects. After a write, it
// keeps the older pages that it has loaded.
export function useRevisions(route: Route, key: Key, latest: Value, reveal: boolean) {
  const { target } = route;
  const loaded = useMemo<{ history?: History; until: number }>(
    () => ({ until: Infinity }),
    [target, key, reveal, latest.created],
  );

  const fetchOlder = async (history: History, signal: AbortSignal): Promise<History> => {
    const known = loaded.history?.values.filter(({ modified }) => modified < oldestRevision(history)) ?? [];
    const continuesHistory = known[0]?.writes === history.values.at(-1)!.writes - 1;
    if (continuesHistory) return { ...loaded.history, values: known };

    try {
      return await fetchHistory(target, key, oldestRevision(history) - 1, reveal, signal);
    } catch (reason) {
      if (toApiError(reason).code === 'compacted') return { values: [], compacted: true };
      throw reason;
    }
  };

  const request = useRequest(
    async (signal) => {
      const until = Math.min(loaded.until, route.revision ?? Infinity, route.before ?? Infinity);
      let history = await fetchHistory(target, key, latest.lastRevision, reveal, signal);
      while (history.more && oldestRevision(history) >= until)
        history = append(history, await fetchOlder(history, signal));

      loaded.history = history;
      return history;
    },
    [loaded, latest.lastRevision],
  );

  // The list stays on the screen while a write is added to it.
  const loadedRevision = useRef(latest.modified);
  useEffect(() => {
    if (latest.modified !== loadedRevision.current) request.reload();
    loadedRevision.current = latest.modified;
  }, [latest.modified]);

  const loadOlder = () => {
    loaded.until = oldestRevision(request.result!);
    request.reload();
  };
  return { ...request, loadOlder };
}
