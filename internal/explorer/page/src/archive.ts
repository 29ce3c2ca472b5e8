// Queries to the archive of a cluster. The types are those of internal/backup/query.

import { getJson, type Target, targetPath } from './api';
import { useRequest } from './request';

export type TimeBin = { puts: number; deletes: number; after?: number; last?: number };
export type ArchiveEvent = { kind: 'backup' | 'fork' | 'gap'; from: string; to: string; name?: string };
export type Activity = {
  from: string;
  to: string;
  // An empty archive has no bins, and no times.
  bins?: TimeBin[];
  events?: ArchiveEvent[];
  end: string;
  lastRevision: number;
};
export type ChangeTime = { time?: string; precision?: 'before' | 'after' };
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
