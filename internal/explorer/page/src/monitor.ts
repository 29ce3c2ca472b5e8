// Polls the health of a target, from the first visit of its overview until the user leaves the target.

import { computed, effect, signal } from '@preact/signals';
import { type ApiError, getJson, targetPath, toApiError } from './api';
import { currentRoute } from './route';
import { addSample, emptyRecording, type Health } from './samples';

// poll calls onResult with each response while the tab is visible. It returns a function that stops it.
export function poll<T>(path: string, pauseMs: number, onResult: (result?: T, failure?: ApiError) => void) {
  const controller = new AbortController();
  const { signal } = controller;
  void (async () => {
    while (!signal.aborted) {
      if (!document.hidden)
        await getJson<T>(path, {}, AbortSignal.any([signal, AbortSignal.timeout(30_000)])).then(
          (result) => signal.aborted || onResult(result),
          (reason) => signal.aborted || onResult(undefined, toApiError(reason)),
        );
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  })();
  return () => controller.abort();
}

export const recording = signal(emptyRecording);

// healthFailure is set while the latest request has failed.
export const healthFailure = signal<ApiError>();

let lastTarget = '';
const monitoredTarget = computed(() => {
  const { target, screen } = currentRoute.value;
  lastTarget = screen === 'overview' || target === lastTarget ? target : '';
  return lastTarget;
});

effect(() => {
  recording.value = emptyRecording;
  healthFailure.value = undefined;
  if (!monitoredTarget.value) return;
  return poll<Health>(targetPath(monitoredTarget.value, 'health'), 1000, (health, failure) => {
    healthFailure.value = failure;
    recording.value = addSample(recording.value, health);
  });
});
