// Remembers the exports that this tab has downloaded, so that a deletion can name the keys that they lack.

import type { FolderKey } from './apitypes';
import { fromBase64, type Key } from './keys';
import { position } from './position';

export type DownloadedExport = { prefix: Key; revision: number; hasSecrets: boolean; timeline?: string };

const storageKey = (target: string) => `exports of ${target}`;

const listExports = (target: string): DownloadedExport[] =>
  JSON.parse(sessionStorage.getItem(storageKey(target)) ?? '[]');

export const recordExport = (target: string, downloaded: DownloadedExport) =>
  sessionStorage.setItem(
    storageKey(target),
    JSON.stringify([...listExports(target), { ...downloaded, timeline: position.value?.timeline }]),
  );

// findExports returns the exports of folder, and of the folders above and below it.
export const findExports = (target: string, folder: Key) =>
  listExports(target).filter(({ prefix }) => folder.startsWith(prefix) || prefix.startsWith(folder));

// After a restore, a key can have an older value than the export, so revisions of different timelines are not compared.
const isFromOtherTimeline = ({ timeline }: DownloadedExport) =>
  !!timeline && !!position.value && timeline !== position.value.timeline;

// hasValue reports whether an export has the value that a key has had since its mod revision.
export const hasValue = (downloaded: DownloadedExport, { key, modified, secret }: FolderKey) => {
  const hasKey = fromBase64(key).startsWith(downloaded.prefix) && (downloaded.hasSecrets || !secret);
  return hasKey && modified <= downloaded.revision && !isFromOtherTimeline(downloaded);
};
