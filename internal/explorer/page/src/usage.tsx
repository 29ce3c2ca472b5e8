// The screen that shows which keys fill the database.

import { useEffect, useState } from 'preact/hooks';
import { formatAge, useAge } from './age';
import { findTarget, type Target } from './api';
import type { UsageEntry, UsageGroup, UsageReport } from './apitypes';
import { ErrorPanel, formatCount, formatSize, Loading } from './components';
import { formatKey, type Key, parentFolder, parseKey } from './keys';
import { position } from './position';
import { href, navigate, type Route } from './route';
import { type Tile, Treemap } from './treemap';
import {
  findFolder,
  findMainFolder,
  latestScan,
  listChildren,
  type Scan,
  skipSingleFolders,
  startScan,
  stopScan,
  subtract,
} from './usagescan';
import { DatabaseTable, KeyTable, type Measure, type Row, SumTable } from './usagetables';

// other names the last row of a table, which sums the items that are not listed.
const other = '(other)';

const usageHref = (target: string, folder: Key) => href({ target, screen: 'usage', folder });
const keysHref = (target: string, prefix: Key) =>
  href({ target, folder: prefix.slice(0, prefix.lastIndexOf('/') + 1) });

export function UsageScreen({ target: { id: target }, route }: { target: Target; route: Route }) {
  const path = route.folder ?? '';
  const scan = latestScan.value?.target === target ? latestScan.value : undefined;
  // Without a choice, the screen starts at the first folder that divides the data, such as /registry/.
  const found = scan && findFolder(scan, path);
  const folder = found && scan.report && route.folder === undefined ? findMainFolder(scan.report, found) : found;
  useEffect(() => {
    if (!folder) void startScan(target, path);
  }, [target, path, !folder]);
  useEffect(() => stopScan, []);
  useEffect(() => void document.querySelector('main')?.scrollTo(0, 0), [path]);
  return (
    <section class="pane wide usage" aria-label="Usage">
      <div class="bar">
        <h1 tabIndex={-1}>Usage</h1>
        <ScanForm key={path} target={target} path={path} isRunning={!!scan?.isRunning} />
      </div>
      {scan && folder && <ScanStatus scan={scan} />}
      {folder && scan?.failure && <ErrorPanel failure={scan.failure} />}
      {folder && scan?.report && (
        <Results scan={scan} report={scan.report} folder={folder} isSubfolder={path !== scan.prefix} />
      )}
    </section>
  );
}

function ScanForm({ target, path, isRunning }: { target: string; path: Key; isRunning: boolean }) {
  const [text, setText] = useState(formatKey(path));
  const canStop = isRunning && text === formatKey(path);
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        if (canStop) return stopScan();
        void startScan(target, parseKey(text));
        navigate({ target, screen: 'usage', folder: parseKey(text) || undefined });
      }}
    >
      <input
        aria-label="Prefix to scan"
        placeholder="Prefix, or empty for all keys"
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
        autocapitalize="off"
        spellcheck={false}
      />
      <button type="submit">{canStop ? 'Stop' : 'Scan'}</button>
    </form>
  );
}

// A scan counts as earlier once the user has left its screen, or this long after its end.
const freshMilliseconds = 60_000;

function ScanStatus({ scan: { target, report, isRunning, failure, prefix, time, endedAt } }: { scan: Scan }) {
  const [shownAt] = useState(Date.now);
  const age = useAge(time);
  if (!report && isRunning) return <Loading subject="the number of keys" />;
  if (!report)
    return failure ? null : (
      <p class="quiet" role="status">
        Stopped before the first key.
      </p>
    );
  const { keys, bytes, totalKeys, revision, complete } = report;
  const isSnapshot = !!findTarget(target)?.snapshot;
  const isEarlier = !isSnapshot && !!endedAt && endedAt.getTime() < Math.max(shownAt, Date.now() - freshMilliseconds);
  const laterWrites = isSnapshot || isRunning ? 0 : (position.value?.revision ?? 0) - revision;
  return (
    <div class="scan-status">
      <p>
        <strong role="status" class={complete || isRunning ? undefined : 'bad'}>
          {complete ? (isEarlier ? 'Earlier scan' : 'Complete') : isRunning ? 'Scanning' : 'Incomplete'}:
        </strong>{' '}
        {formatSize(bytes)} in {!complete && `${keys.toLocaleString('en')} of `}
        {formatCount(totalKeys, 'key')}
        {prefix && (
          <>
            {' '}
            below <code>{formatKey(prefix)}</code>
          </>
        )}{' '}
        <span class="quiet">
          at revision {revision}
          {isSnapshot ? ' of the snapshot' : `, ${formatAge(age)}`}
        </span>
      </p>
      {laterWrites > 0 && (
        <p class={isEarlier ? 'note warning' : 'quiet'}>
          etcd has had {formatCount(laterWrites, 'write')} since. Press Scan for current figures.
        </p>
      )}
      {!complete && <progress aria-label="Keys read" value={keys} max={totalKeys} />}
    </div>
  );
}

function Results({
  scan: { target, prefix },
  report,
  folder,
  isSubfolder,
}: {
  scan: Scan;
  report: UsageReport;
  folder: UsageEntry;
  isSubfolder: boolean;
}) {
  const [measure, setMeasure] = useState<Measure>('bytes');
  const toRows = (groups: UsageGroup[]) =>
    groups
      .map((group) => ({ ...group, link: group.path && usageHref(target, group.path) }))
      .sort((a, b) => Number(a.name === other) - Number(b.name === other) || b[measure] - a[measure]);
  return (
    <>
      {report.keys ? (
        <>
          <div class="bar">
            <FolderPath target={target} path={folder.path} />
            <div class="buttons">
              <select
                aria-label="Measure"
                value={measure}
                onChange={(event) => setMeasure(event.currentTarget.value as Measure)}
              >
                <option value="bytes">By size</option>
                <option value="keys">By number of keys</option>
              </select>
              <a class="button" href={keysHref(target, folder.path)}>
                Browse keys
              </a>
            </div>
          </div>
          <FolderUsage key={folder.path} target={target} report={report} folder={folder} measure={measure} />
          {isSubfolder && (
            <p class="note">
              The following tables describe the whole scan. Press Scan for the details of this folder alone.
            </p>
          )}
          <div class="columns">
            {report.kinds && (
              <SumTable
                title="Kubernetes objects by kind"
                column="Kind"
                rows={toRows(report.kinds)}
                measure={measure}
              />
            )}
            {report.namespaces && (
              <SumTable
                title="Kubernetes objects by namespace"
                column="Namespace"
                rows={toRows(report.namespaces)}
                measure={measure}
              />
            )}
            <KeyTable title="Largest keys" target={target} entries={report.largest} />
            <KeyTable title="Most rewritten keys" target={target} entries={report.mostRewritten} />
          </div>
        </>
      ) : (
        <p class="state">There are no keys{prefix && ' with this prefix'}.</p>
      )}
      <DatabaseTable
        databases={report.databases ?? []}
        currentBytes={report.complete && !prefix ? report.bytes : undefined}
      />
    </>
  );
}

function FolderPath({ target, path }: { target: string; path: Key }) {
  const folders = [path];
  while (folders[0]) folders.unshift(parentFolder(folders[0]));
  return (
    <nav class="path" aria-label="Folders above">
      {folders.map((folder) => (
        <a key={folder} href={usageHref(target, folder)} aria-current={folder === path ? 'page' : undefined}>
          {formatKey(folder.slice(parentFolder(folder).length)) || 'All keys'}
        </a>
      ))}
    </nav>
  );
}

const hues = [250, 155, 65, 310, 200, 20, 110, 280];
const maxRows = 200;
const maxInnerTiles = 30;
// Smaller tiles would only add lines, so they are drawn as one.
const minTileShare = 0.001;

// listRows returns the largest children of a folder, and a last row for its remaining keys.
function listRows(target: string, report: UsageReport, folder: UsageEntry, measure: Measure, limit: number) {
  const rows: (Row & { entry?: UsageEntry })[] = listChildren(report, folder)
    .sort((a, b) => b[measure] - a[measure])
    .slice(0, limit)
    .map((child, i) => {
      const entry = skipSingleFolders(report, child);
      const { path, keys, bytes, truncated } = entry;
      const name = (formatKey(path.slice(folder.path.lastIndexOf('/') + 1)) || '(no name)') + (truncated ? '…' : '');
      const link = entry.folder ? usageHref(target, path) : truncated ? undefined : href({ target, key: path });
      return { name, keys, bytes, link, entry, hue: hues[i % hues.length] };
    });
  const { keys, bytes } = subtract(folder, rows);
  return keys ? [...rows, { name: other, keys, bytes }] : rows;
}

function FolderUsage({
  target,
  report,
  folder,
  measure,
}: {
  target: string;
  report: UsageReport;
  folder: UsageEntry;
  measure: Measure;
}) {
  const rows = listRows(target, report, folder, measure, maxRows);
  const toTiles = (parent: UsageEntry, children: typeof rows): (Tile & { entry?: UsageEntry })[] => {
    const visible = children.filter((row) => row.entry && row[measure] > minTileShare * folder[measure]);
    const tiles = visible.map((row) => ({ ...row, value: row[measure] }));
    const rest = subtract(parent, visible);
    if (!rest.keys) return tiles;
    const count = formatCount(rest.keys, visible.length ? 'more key' : 'key');
    const name = `${count}, ${formatSize(rest.bytes / rest.keys)} on average`;
    return [...tiles, { name, value: rest[measure], link: keysHref(target, parent.path), isRest: true }];
  };
  const tiles = toTiles(folder, rows).map(({ entry, ...tile }) => ({
    ...tile,
    children: entry?.folder ? toTiles(entry, listRows(target, report, entry, measure, maxInnerTiles)) : undefined,
  }));
  return (
    <>
      <Treemap tiles={tiles} format={measure === 'bytes' ? formatSize : (keys) => formatCount(keys, 'key')} />
      <SumTable title="By prefix" column="Folder or key" rows={rows} measure={measure} />
    </>
  );
}
