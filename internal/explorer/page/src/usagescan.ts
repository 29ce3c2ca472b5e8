// The latest usage scan. It outlives its screen, so that a look at a key does not require another scan.

import { signal } from '@preact/signals';
import { ApiError, streamLines, targetPath, toApiError } from './api';
import type { UsageEntry, UsageReport } from './apitypes';
import { type Key, parseKey, toBase64 } from './keys';
import { onNewTimeline } from './timeline';

export type Sum = Pick<UsageEntry, 'keys' | 'bytes'>;
export type Scan = {
  target: string;
  prefix: Key;
  // time is the start of the scan, and so that of its revision.
  time: Date;
  endedAt?: Date;
  isRunning: boolean;
  // The paths in report are keys, and no longer escaped.
  report?: UsageReport;
  failure?: ApiError;
};

export const latestScan = signal<Scan>();
let controller = new AbortController();

export const stopScan = () => controller.abort();

onNewTimeline(() => {
  stopScan();
  controller = new AbortController(); // The stopped scan must not publish its end.
  latestScan.value = undefined;
});

export async function startScan(target: string, prefix: Key) {
  stopScan();
  controller = new AbortController();
  const { signal } = controller;
  let scan: Scan = { target, prefix, time: new Date(), isRunning: true };
  const update = (change: Partial<Scan>) => {
    scan = { ...scan, ...change };
    if (signal === controller.signal) latestScan.value = scan;
  };
  update({});
  try {
    for await (const report of streamLines<UsageReport>(
      targetPath(target, 'usage'),
      { prefix: toBase64(prefix) },
      signal,
    )) {
      for (const item of [...report.entries, ...report.largest, ...report.mostRewritten, ...(report.kinds ?? [])])
        item.path &&= parseKey(item.path);
      update({ report });
    }
    if (!scan.report?.complete) throw new ApiError('unavailable', 'The connection ended during the scan. Scan again.');
  } catch (reason) {
    if (!signal.aborted) update({ failure: toApiError(reason) });
  }
  update({ isRunning: false, endedAt: new Date() });
}

// findFolder returns a folder if the scan knows its size.
export const findFolder = ({ prefix, report }: Scan, path: Key): UsageEntry | undefined =>
  path === prefix
    ? { path, folder: true, depth: 0, keys: report?.keys ?? 0, bytes: report?.bytes ?? 0 }
    : report?.entries.find((entry) => entry.folder && entry.path === path);

export const listChildren = ({ entries }: UsageReport, { path, depth, folder }: UsageEntry) =>
  folder ? entries.filter((entry) => entry.depth === depth + 1 && entry.path.startsWith(path)) : [];

// skipSingleFolders descends while one subfolder holds all keys, as "registry/" does in "/".
export function skipSingleFolders(report: UsageReport, entry: UsageEntry): UsageEntry {
  const [child] = listChildren(report, entry);
  return child?.folder && child.keys === entry.keys ? skipSingleFolders(report, child) : entry;
}

// findMainFolder descends while one subfolder holds almost all keys and bytes. Kubernetes keeps a single key outside
// of /registry/.
export function findMainFolder(report: UsageReport, entry: UsageEntry): UsageEntry {
  const [child] = listChildren(report, entry);
  const isMain = child?.folder && child.keys >= 0.99 * report.totalKeys && child.bytes >= 0.99 * report.bytes;
  return isMain ? findMainFolder(report, child) : entry;
}

export const subtract = (whole: Sum, parts: Sum[]): Sum =>
  parts.reduce((rest, part) => ({ keys: rest.keys - part.keys, bytes: rest.bytes - part.bytes }), whole);
