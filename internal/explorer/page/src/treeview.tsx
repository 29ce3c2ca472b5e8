// The virtualized view of the key tree: only visible lines are in the DOM. The container keeps the focus and sets
// aria-activedescendant, because scrolling may remove the active line from the DOM.

import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { formatKey, type Key } from './keys';
import { navigate, type Route } from './route';
import type { Level, Line, Tree } from './tree';

const lineHeight = 26;

// LineId identifies a line independently of its index, which changes when rows are inserted above it.
type LineId = { kind: Line['kind']; path: Key; folder: boolean };

const toLineId = (line: Line): LineId =>
  line.kind === 'row' ? { kind: 'row', ...line.row } : { kind: line.kind, path: line.level.prefix, folder: true };

// matchesLine reports whether a line has the given ID. One line may represent a chain of folders with one child
// each.
function matchesLine(line: Line, { kind, path, folder }: LineId) {
  if (line.kind !== 'row' || kind !== 'row') return line.kind === kind && line.level.prefix === path;
  if (!folder || !line.row.folder) return line.row.path === path && line.row.folder === folder;
  return path.length > line.level.prefix.length && line.row.path.startsWith(path);
}

const renderKey = (line: Line) => Object.values(toLineId(line)).join(' ');

const placeholderLabels = { earlier: 'Earlier keys', more: 'Loading…', empty: 'No keys', failure: '' };

// failureLabel returns the text of a failure line. The cause does not fit: ConnectionProblem shows it.
const failureLabel = ({ failure }: Level) =>
  failure!.code === 'denied'
    ? 'Not allowed. See Users for the permissions.'
    : 'Could not read these keys. Press to try again.';

export function TreeView({ tree, route }: { tree: Tree; route: Route }) {
  const lines = tree.lines();
  const container = useRef<HTMLDivElement>(null);
  const [viewport, setViewport] = useState({ top: 0, room: 800 });
  const [active, setActive] = useState<LineId>();
  const folder = route.key === undefined;
  const path = route.key ?? route.folder;
  const selected = path ? { kind: 'row' as const, path, folder } : undefined;
  const firstIndex = Math.max(0, Math.floor(viewport.top / lineHeight) - 5);
  const visibleLines = lines.slice(firstIndex, firstIndex + Math.ceil(viewport.room / lineHeight) + 10);
  const index = active ? lines.findIndex((line) => matchesLine(line, active)) : -1;

  const measureViewport = () =>
    setViewport({ top: container.current!.scrollTop, room: container.current!.clientHeight });
  useLayoutEffect(() => {
    const observer = new ResizeObserver(measureViewport);
    observer.observe(container.current!);
    return () => observer.disconnect();
  }, []);

  const scrollToLine = (lineIndex: number) => {
    const { scrollTop, clientHeight } = container.current!;
    if (lineIndex * lineHeight < scrollTop) container.current!.scrollTop = lineIndex * lineHeight;
    if ((lineIndex + 1) * lineHeight > scrollTop + clientHeight)
      container.current!.scrollTop = (lineIndex + 1) * lineHeight - clientHeight;
  };
  useEffect(() => {
    if (!selected) return;
    let isCanceled = false;
    void tree.reveal(selected).then((row) => {
      if (isCanceled || !row) return;
      setActive({ kind: 'row', ...row });
      if (row.folder && row.path === path) tree.toggle(row, true);
    });
    return () => {
      isCanceled = true;
    };
  }, [tree, path, folder]);
  useEffect(() => {
    if (index >= 0) scrollToLine(index);
  }, [active, index < 0]);
  useEffect(() => {
    for (const { kind, level } of visibleLines) if (kind === 'more' && !level.failure) void tree.load(level);
    tree.setVisibleLines(visibleLines);
  });
  useEffect(() => () => tree.setVisibleLines([]), [tree]);

  const openLine = (line: Line) => {
    setActive(toLineId(line));
    if (line.kind === 'earlier') tree.reloadFromStart(line.level);
    if (line.kind === 'failure') void tree.load(line.level).then(() => tree.refresh());
    if (line.kind !== 'row') return;
    const { path, folder } = line.row;
    if (folder) tree.toggle(line.row, !line.open || !selected || !matchesLine(line, selected));
    navigate({
      target: route.target,
      ...(folder ? { folder: path } : { key: path }),
      search: route.search,
      below: route.below,
    });
  };

  const onKeyDown = (event: KeyboardEvent) => {
    const line = lines[index];
    const linesPerPage = Math.max(1, Math.floor(viewport.room / lineHeight) - 1);
    const indexByKey: Record<string, number> = {
      ArrowDown: index + 1,
      ArrowUp: index - 1,
      Home: 0,
      End: lines.length - 1,
      PageDown: index + linesPerPage,
      PageUp: index - linesPerPage,
    };
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key in indexByKey) {
      let lineIndex = Math.min(Math.max(indexByKey[event.key], 0), lines.length - 1);
      if (lines[lineIndex].kind === 'more' && lineIndex > 0) lineIndex--; // Loaded keys will replace this placeholder.
      setActive(toLineId(lines[lineIndex]));
    } else if (!line) return;
    else if (event.key === 'Enter' || event.key === ' ') openLine(line);
    else if (event.key === 'ArrowRight' && line.kind === 'row' && line.row.folder) {
      if (!line.open) tree.toggle(line.row, true);
      else if (lines[index + 1]?.kind === 'row') setActive(toLineId(lines[index + 1]));
    } else if (event.key === 'ArrowLeft') {
      if (line.kind === 'row' && line.open) tree.toggle(line.row, false);
      else if (line.level.prefix) setActive({ kind: 'row', path: line.level.prefix, folder: true });
    } else return;
    event.preventDefault();
  };

  return (
    <div
      class="tree"
      id="tree"
      role="tree"
      aria-label="Keys"
      tabIndex={0}
      ref={container}
      onScroll={measureViewport}
      onKeyDown={onKeyDown}
      onFocus={() => {
        if (index < 0 && lines.length) setActive(toLineId(lines[0]));
      }}
      aria-activedescendant={
        index >= firstIndex && index < firstIndex + visibleLines.length ? `line-${index}` : undefined
      }
    >
      <div role="none" style={{ height: `${lines.length * lineHeight}px` }}>
        {visibleLines.map((line, i) => (
          <TreeLine
            key={renderKey(line)}
            {...{ line, index: firstIndex + i, openLine }}
            isActive={firstIndex + i === index}
            isSelected={!!selected && matchesLine(line, selected)}
            isHighlighted={line.kind === 'row' && tree.highlightedPaths.has(line.row.path)}
          />
        ))}
      </div>
    </div>
  );
}

function TreeLine({
  line,
  index,
  openLine,
  isActive,
  isSelected,
  isHighlighted,
}: {
  line: Line;
  index: number;
  openLine: (line: Line) => void;
  isActive: boolean;
  isSelected: boolean;
  isHighlighted: boolean;
}) {
  const isFolder = line.kind === 'row' && line.row.folder;
  const text =
    line.kind === 'row'
      ? formatKey(line.row.path.slice(line.level.prefix.length)) || '(no name)'
      : line.kind === 'failure'
        ? failureLabel(line.level)
        : placeholderLabels[line.kind];
  return (
    <div
      id={`line-${index}`}
      role="treeitem"
      aria-level={line.depth + 1}
      aria-selected={isSelected}
      aria-expanded={isFolder ? line.kind === 'row' && line.open : undefined}
      aria-setsize={line.level.next !== undefined || line.level.from ? -1 : Math.max(1, line.level.rows.length)}
      aria-posinset={line.kind === 'row' ? line.index + 1 : 1}
      class={['line', line.kind, isFolder && 'folder', isActive && 'active', isHighlighted && 'marked']
        .filter(Boolean)
        .join(' ')}
      style={{ top: `${index * lineHeight}px`, paddingLeft: `${line.depth * 14 + 8}px` }}
      title={line.kind === 'failure' ? line.level.failure!.message : text}
      onClick={() => openLine(line)}
    >
      <span class="mark" aria-hidden="true" />
      <bdi>{text}</bdi>
    </div>
  );
}
