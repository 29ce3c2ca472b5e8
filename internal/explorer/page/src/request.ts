// A hook that tracks the result of an API request.

import { signal } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import { type ApiError, toApiError } from './api';

export type RequestState<T> = { result?: T; failure?: ApiError; reload: () => void };

// runningReloads counts the requests whose previous result is still on the screen.
export const runningReloads = signal(0);

// useRequest calls load whenever one of deps changes, and has no result meanwhile. After reload(), the previous result
// stays until the new one arrives.
export function useRequest<T>(load: (signal: AbortSignal) => Promise<T>, deps: unknown[]): RequestState<T> {
  const [state, setState] = useState<{ deps: unknown[]; reloadCount?: number; result?: T; failure?: ApiError }>({
    deps,
  });
  const [reloadCount, setReloadCount] = useState(0);
  useEffect(() => {
    const controller = new AbortController();
    load(controller.signal).then(
      (result) => {
        if (!controller.signal.aborted) setState({ deps, reloadCount, result });
      },
      (reason) => {
        if (!controller.signal.aborted) setState({ deps, reloadCount, failure: toApiError(reason) });
      },
    );
    return () => controller.abort();
  }, [...deps, reloadCount]);
  const isCurrent = deps.length === state.deps.length && deps.every((value, i) => value === state.deps[i]);
  const isReloading = isCurrent && state.reloadCount !== reloadCount && !!(state.result || state.failure);
  useEffect(() => {
    if (!isReloading) return;
    runningReloads.value++;
    return () => void runningReloads.value--;
  }, [isReloading]);
  return {
    result: isCurrent ? state.result : undefined,
    failure: isCurrent ? state.failure : undefined,
    reload: () => setReloadCount((n) => n + 1),
  };
}
