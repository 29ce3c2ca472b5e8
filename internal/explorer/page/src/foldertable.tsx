// The table of a folder's keys and subfolders, with their sizes and the previews of their values.

import { useEffect, useMemo } from 'preact/hooks';
import { getJson, type Target, targetPath } from './api';
import type { KubevalueSummary, SizedRow, Sizes } from './apitypes';
import { formatSize, isExplained, Loading, Message } from './components';
import { formatKey, fromBase64, type Key, parentFolder, toBase64 } from './keys';
import { useRequest } from './request';
import { href, type Route } from './route';
import { activeMember, batchedChanges, watchFailure, watchGeneration } from './watch';

const maxSkippedFolders = 3;
const maxNameBytes = 200;
const refreshMilliseconds = 2000;

const rowPath = (prefix: Key, { name, folder }: SizedRow) => prefix + fromBase64(name) + (folder ? '/' : '');

// fetchSizes reads one page. Like the tree, it opens a subfolder that has no siblings, such as "/".
async function fetchSizes(target: string, folder: Key, from: Key, signal: AbortSignal) {
  for (let prefix = from ? parentFolder(from) : folder, skipped = 0; ; skipped++) {
    const query = { prefix: toBase64(prefix), from: toBase64(from) };
    const sizes = await getJson<Sizes>(targetPath(target, 'sizes'), query, signal);
    const isSingleFolder = !from && !sizes.next && sizes.rows.length === 1 && sizes.rows[0].folder;
    if (!isSingleFolder || !sizes.cheap || skipped === maxSkippedFolders) return { ...sizes, prefix };
    prefix = rowPath(prefix, sizes.rows[0]);
  }
}

// useSizes reads a page again after a change, unless that would be a constant load on etcd.
function useSizes(target: string, folder: Key, from: Key) {
  const request = useRequest((signal) => fetchSizes(target, folder, from, signal), [target, folder, from]);
  const { result, failure, reload } = request;
  // The watch does not report the changes before its start.
  const watchStart = useMemo(() => activeMember.peek()?.revision ?? 0, [watchGeneration.value]);
  const isStale = !!result && Math.max(watchStart, batchedChanges.value[0]?.modified ?? 0) > result.revision;
  useEffect(() => {
    if (!isStale || !result.cheap) return;
    const timer = setTimeout(reload, refreshMilliseconds);
    return () => clearTimeout(timer);
  }, [isStale, result]);
  useEffect(() => {
    if (failure) reload();
  }, [watchGeneration.value]);
  return { ...request, needsRefresh: isStale && !result.cheap };
}

export function FolderTable({ target, route }: { target: Target; route: Route }) {
  const folder = route.folder ?? '';
  const from = route.from && parentFolder(route.from).startsWith(folder) ? route.from : '';
  const { result, failure, reload, needsRefresh } = useSizes(target.id, folder, from);
  const pageHref = (from?: Key) => href({ target: target.id, folder, from });
  return (
    <section class="contents" aria-labelledby="contents">
      <div class="bar">
        <h2 id="contents">
          Contents {result && <small>at revision {result.revision}</small>}
          {needsRefresh && <small>, may be out of date</small>}
        </h2>
        <div class="buttons">
          {(needsRefresh || failure) && <button onClick={reload}>Refresh</button>}
          {from && (
            <a key="first" class="button" href={pageHref()}>
              First page
            </a>
          )}
          {/* The link stays while its page loads, so that it keeps the focus. */}
          {(result ? result.next : from && !failure) && (
            <a key="next" class="button" href={pageHref(result?.next ? fromBase64(result.next) : from)}>
              Next page
            </a>
          )}
        </div>
      </div>
      {failure ? (
        <p class="state">
          The keys cannot be read. {!watchFailure.value && !isExplained(failure) && <Message text={failure.message} />}
        </p>
      ) : !result ? (
        <Loading subject="the folder" />
      ) : !result.rows.length ? (
        <p class="state">There are no {from && 'more '}keys in this folder.</p>
      ) : (
        <SizeTable target={target.id} folder={folder} prefix={result.prefix} rows={result.rows} />
      )}
      {result?.rows.some((row) => row.partial) && (
        <p class="note quiet">
          ≥ marks a large folder, of which only the first keys were read.{' '}
          {!target.past && <a href={href({ target: target.id, screen: 'usage', folder })}>Measure all keys</a>}
        </p>
      )}
    </section>
  );
}

function moveFocus(event: KeyboardEvent) {
  const links = [...(event.currentTarget as HTMLElement).querySelectorAll('a')];
  const index = links.indexOf(event.target as HTMLAnchorElement);
  const next = { ArrowDown: index + 1, ArrowUp: index - 1, Home: 0, End: links.length - 1 }[event.key];
  if (next === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
  event.preventDefault();
  links[next]?.focus();
}

function ValuePreview({ preview }: { preview?: KubevalueSummary }) {
  if (!preview) return <small>No preview. Open the key.</small>;
  const { label, text, masked } = preview;
  return (
    <>
      {label && <bdi class="label">{label}</bdi>} {masked && <small>Secret data is masked.</small>}
      {text && (
        <code>
          <bdi>{text}</bdi>
        </code>
      )}
    </>
  );
}

function SizeTable({ target, folder, prefix, rows }: { target: string; folder: Key; prefix: Key; rows: SizedRow[] }) {
  const hasKeys = rows.some((row) => !row.folder);
  const hasFolders = rows.some((row) => row.folder);
  return (
    <div class="scroll">
      <table onKeyDown={moveFocus}>
        <thead>
          <tr>
            <th>Name</th>
            {hasKeys && <th class="extra">Value</th>}
            {hasFolders && <th class="number">Keys</th>}
            <th class="number">Value size</th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => {
            const path = rowPath(prefix, row);
            const name = path.slice(folder.length);
            const bound = row.partial ? '≥ ' : '';
            return (
              <tr key={path}>
                <th>
                  <a href={href(row.folder ? { target, folder: path } : { target, key: path })}>
                    <bdi>{formatKey(name.slice(0, maxNameBytes)) || '(no name)'}</bdi>
                    {name.length > maxNameBytes && '…'}
                  </a>
                </th>
                {hasKeys && <td class="preview">{!row.folder && <ValuePreview preview={row.preview} />}</td>}
                {hasFolders && <td class="number">{row.folder && bound + row.keys.toLocaleString('en')}</td>}
                <td class="number">{bound + formatSize(row.bytes)}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </div>
  );
}
