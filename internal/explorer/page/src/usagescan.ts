// The latest usage scan. It outlives its screen, so that a look at a key does not require another scan.

import { signal } from '@preact/signals';
import { ApiError, streamLines, targetPath, toApiError } from './api';
import { type Key, parseKey, toBase64 } from './keys';

export type Sum = { keys: number; bytes: number };
export type Entry = Sum & { path: Key; folder?: boolean; depth: number; writes?: number; truncated?: boolean };
export type Group = Sum & { name: string; path?: Key };
// Report is UsageReport in internal/explorer/usage.go.
export type Report = Sum & {
  revision: number;
  totalKeys: number;
  complete: boolean;
  entries: Entry[];
  kinds?: Group[];
  namespaces?: Group[];
  largest: Entry[];
  mostRewritten: Entry[];
  databases?: { endpoint: string; size: number; inUse: number; reclaimable: number }[];
  error?: never;
};
export type Scan = { target: string; prefix: Key; time: Date; isRunning: boolean; report?: Report; failure?: ApiError };

export const latestScan = signal<Scan>();
let controller = new AbortController();

export const stopScan = () => controller.abort();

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
    for await (const report of streamLines<Report>(targetPath(target, 'usage'), { prefix: toBase64(prefix) }, signal)) {
      for (const item of [...report.entries, ...report.largest, ...report.mostRewritten, ...(report.kinds ?? [])])
        item.path &&= parseKey(item.path);
      update({ report });
    }
    if (!scan.report?.complete) throw new ApiError('unavailable', 'The connection ended during the scan. Scan again.');
  } catch (reason) {
    if (!signal.aborted) update({ failure: toApiError(reason) });
  }
  update({ isRunning: false });
}

// findFolder returns a folder if the scan knows its size.
export const findFolder = ({ prefix, report }: Scan, path: Key): Entry | undefined =>
  path === prefix
    ? { path, folder: true, depth: 0, keys: report?.keys ?? 0, bytes: report?.bytes ?? 0 }
    : report?.entries.find((entry) => entry.folder && entry.path === path);

export const listChildren = ({ entries }: Report, { path, depth, folder }: Entry) =>
  folder ? entries.filter((entry) => entry.depth === depth + 1 && entry.path.startsWith(path)) : [];

// skipSingleFolders descends while one subfolder holds all keys, as "registry/" does in "/".
export function skipSingleFolders(report: Report, entry: Entry): Entry {
  const [child] = listChildren(report, entry);
  return child?.folder && child.keys === entry.keys ? skipSingleFolders(report, child) : entry;
}

// findMainFolder descends while one subfolder holds almost all keys and bytes. Kubernetes keeps a single key outside
// of /registry/.
export function findMainFolder(report: Report, entry: Entry): Entry {
  const [child] = listChildren(report, entry);
  const isMain = child?.folder && child.keys >= 0.99 * report.totalKeys && child.bytes >= 0.99 * report.bytes;
  return isMain ? findMainFolder(report, child) : entry;
}

export const subtract = (whole: Sum, parts: Sum[]): Sum =>
  parts.reduce((rest, part) => ({ keys: rest.keys - part.keys, bytes: rest.bytes - part.bytes }), whole);
