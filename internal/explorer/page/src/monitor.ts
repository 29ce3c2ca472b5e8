// Polls the status of the current target, and its health from the first visit of its overview.

import { computed, effect, signal } from '@preact/signals';
import { type ApiError, findTarget, getJson, targetPath, toApiError } from './api';
import type { ClusterStatus, HealthSample } from './apitypes';
import { currentRoute } from './route';
import { addSample, emptyRecording } from './samples';

// poll calls onResult with the first response, and with more while the tab is visible. It returns a function that
// stops it.
export function poll<T>(path: string, pauseMs: number, onResult: (result?: T, failure?: ApiError) => void) {
  const controller = new AbortController();
  const { signal } = controller;
  void (async () => {
    for (let isFirst = true; !signal.aborted; isFirst = false) {
      if (isFirst || !document.hidden)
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
  return poll<HealthSample>(targetPath(monitoredTarget.value, 'health'), 1000, (health, failure) => {
    healthFailure.value = failure;
    recording.value = addSample(recording.value, health);
  });
});

// KnownStatus is the part of the status that the page has.
export type KnownStatus = Partial<ClusterStatus>;

// clusterStatus is undefined until the first response. It is empty if the target is not an EtcdCluster.
export const clusterStatus = signal<KnownStatus | undefined>({});

// interruption is the operation that keeps the cluster from serving as usual. Every view shows it, in place of its errors.
export const interruption = computed(() => {
  const operation = clusterStatus.value?.operation;
  return operation?.kind || operation?.noQuorum ? operation : undefined;
});

const liveTarget = computed(() => {
  const target = findTarget(currentRoute.value.target);
  return target && !target.snapshot && !target.past ? target.id : '';
});

effect(() => {
  clusterStatus.value = liveTarget.value ? undefined : {};
  if (!liveTarget.value) return;
  const stop = poll<ClusterStatus | null>(targetPath(liveTarget.value, 'cluster'), 3000, (result, failure) => {
    if (result === null) stop();
    clusterStatus.value = failure
      ? { omitted: [`Conditions and backups are not shown. ${failure.message}`] }
      : (result ?? {});
  });
  return stop;
});
