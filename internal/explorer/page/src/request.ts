// A hook that tracks the result of an API request.

import { useEffect, useState } from 'preact/hooks';
import { type ApiError, toApiError } from './api';

export type RequestState<T> = { result?: T; failure?: ApiError; reload: () => void };

// useRequest calls load whenever one of deps changes. After reload(), the previous result stays until the new one
// arrives.
export function useRequest<T>(load: (signal: AbortSignal) => Promise<T>, deps: unknown[]): RequestState<T> {
  const [state, setState] = useState<{ deps: unknown[]; result?: T; failure?: ApiError }>({ deps });
  const [reloadCount, setReloadCount] = useState(0);
  useEffect(() => {
    const controller = new AbortController();
    load(controller.signal).then(
      (result) => {
        if (!controller.signal.aborted) setState({ deps, result });
      },
      (reason) => {
        if (!controller.signal.aborted) setState({ deps, failure: toApiError(reason) });
      },
    );
    return () => controller.abort();
  }, [...deps, reloadCount]);
  const isCurrent = deps.length === state.deps.length && deps.every((value, i) => value === state.deps[i]);
  return {
    result: isCurrent ? state.result : undefined,
    failure: isCurrent ? state.failure : undefined,
    reload: () => setReloadCount((n) => n + 1),
  };
}
