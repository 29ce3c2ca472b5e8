// Queries to the archive of a cluster.

import { getJson, type Target, targetPath } from './api';
import type { QueryActivity, QueryBin, QueryChangeTime, QueryEvent } from './apitypes';
import { useRequest } from './request';

export type TimeBin = QueryBin;
export type ChangeTime = QueryChangeTime;
export type ArchiveEvent = QueryEvent & Period;
// An empty archive has no bins. Only then does it lack the times.
export type Activity = Omit<QueryActivity, 'events'> & Period & { end: string; events?: ArchiveEvent[] };
type Period = { from: string; to: string };
// Interval is in milliseconds since 1970. A missing end is that of the archive.
export type Interval = { from?: number; to?: number };

export const useActivity = (target: Target, interval: Interval = {}) =>
  useRequest(
    async (signal) =>
      target.archive ? getJson<Activity>(targetPath(target.id, 'archive/activity'), interval, signal) : undefined,
    [target.id, interval.from, interval.to],
  );

// useTimes returns the time of each revision, or none without an archive.
export function useTimes(target: Target, list: number[]) {
  const revisions = list.join();
  return useRequest(
    async (signal) =>
      target.archive ? getJson<ChangeTime[]>(targetPath(target.id, 'archive/times'), { revisions }, signal) : [],
    [target.id, revisions],
  );
}

export const formatTime = (time: string | number) =>
  new Date(time).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'long' });

export const formatChangeTime = ({ time, precision }: ChangeTime = {}) =>
  time ? `${precision ?? ''} ${formatTime(time)}`.trim() : '';
