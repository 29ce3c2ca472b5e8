// The tree of keys. Only what is seen is in the document, so that its length costs nothing. The tree
// itself keeps the focus, and names its active line: that may scroll out of the document.
import {useEffect, useLayoutEffect, useRef, useState} from 'preact/hooks';
import {type Key, show} from './keys';
import {go, type Place} from './place';
import type {Level, Line, Tree} from './tree';

const height = 26;

// Active is the line that keys act on, whatever comes before it.
type Active = {kind: Line['kind']; path: Key; folder: boolean};

const activeOf = (line: Line): Active =>
  line.kind === 'row' ? {kind: 'row', ...line.row} : {kind: line.kind, path: line.level.prefix, folder: true};

// isAt reports whether a line is the active one. A line may stand for several folders, each the only one in the
// one before.
function isAt(line: Line, {kind, path, folder}: Active) {
  if (line.kind !== 'row' || kind !== 'row') return line.kind === kind && line.level.prefix === path;
  if (!folder || !line.row.folder) return line.row.path === path && line.row.folder === folder;
  return path.length > line.level.prefix.length && line.row.path.startsWith(path);
}

const keyOf = (line: Line) => Object.values(activeOf(line)).join(' ');

const texts = {earlier: 'Earlier keys', more: 'Reading…', empty: 'No keys', failure: ''};

// whatFailed fits into a line, as far as it can be: the whole text is its title.
const whatFailed = ({failure}: Level) =>
  failure!.code === 'denied' ? 'You may not read all of these keys. Find a folder by its name.' : `${failure!.message} Press to try again.`;

export function TreeView({tree, place}: {tree: Tree; place: Place}) {
  const lines = tree.lines(), box = useRef<HTMLDivElement>(null);
  const [seen, see] = useState({top: 0, room: 800});
  const [active, activate] = useState<Active>();
  const folder = place.key === undefined, path = place.key ?? place.folder;
  const chosen = path ? {kind: 'row' as const, path, folder} : undefined;
  const first = Math.max(0, Math.floor(seen.top / height) - 5);
  const shown = lines.slice(first, first + Math.ceil(seen.room / height) + 10);
  const index = active ? lines.findIndex(line => isAt(line, active)) : -1;

  const look = () => see({top: box.current!.scrollTop, room: box.current!.clientHeight});
  useLayoutEffect(() => {
    const watch = new ResizeObserver(look);
    watch.observe(box.current!);
    return () => watch.disconnect();
  }, []);

  const bring = (to: number) => {
    const {scrollTop, clientHeight} = box.current!;
    if (to * height < scrollTop) box.current!.scrollTop = to * height;
    if ((to + 1) * height > scrollTop + clientHeight) box.current!.scrollTop = (to + 1) * height - clientHeight;
  };
  useEffect(() => {
    if (!chosen) return;
    let isLate = false;
    void tree.reveal(chosen).then(row => {
      if (isLate || !row) return;
      activate({kind: 'row', ...row});
      if (row.folder && row.path === path) tree.toggle(row, true);
    });
    return () => { isLate = true; };
  }, [tree, path, folder]);
  useEffect(() => { if (index >= 0) bring(index); }, [active, index < 0]);
  useEffect(() => { for (const {kind, level} of shown) if (kind === 'more' && !level.failure) void tree.load(level); });

  const use = (line: Line) => {
    activate(activeOf(line));
    if (line.kind === 'earlier') tree.fromStart(line.level);
    if (line.kind === 'failure') void tree.load(line.level).then(() => tree.changed());
    if (line.kind !== 'row') return;
    const {path, folder} = line.row;
    if (folder) tree.toggle(line.row, !line.open || !chosen || !isAt(line, chosen));
    go({target: place.target, ...(folder ? {folder: path} : {key: path}), search: place.search, below: place.below});
  };

  const press = (event: KeyboardEvent) => {
    const line = lines[index], page = Math.max(1, Math.floor(seen.room / height) - 1);
    const steps: Record<string, number> = {
      ArrowDown: index + 1, ArrowUp: index - 1, Home: 0, End: lines.length - 1, PageDown: index + page, PageUp: index - page,
    };
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key in steps) {
      let to = Math.min(Math.max(steps[event.key], 0), lines.length - 1);
      if (lines[to].kind === 'more' && to > 0) to--; // keys come in its place
      activate(activeOf(lines[to]));
    }
    else if (!line) return;
    else if (event.key === 'Enter' || event.key === ' ') use(line);
    else if (event.key === 'ArrowRight' && line.kind === 'row' && line.row.folder) {
      if (!line.open) tree.toggle(line.row, true);
      else if (lines[index + 1]?.kind === 'row') activate(activeOf(lines[index + 1]));
    } else if (event.key === 'ArrowLeft') {
      if (line.kind === 'row' && line.open) tree.toggle(line.row, false);
      else if (line.level.prefix) activate({kind: 'row', path: line.level.prefix, folder: true});
    } else return;
    event.preventDefault();
  };

  return <div class="tree" id="tree" role="tree" aria-label="Keys" tabIndex={0} ref={box} onScroll={look} onKeyDown={press}
    onFocus={() => { if (index < 0 && lines.length) activate(activeOf(lines[0])); }}
    aria-activedescendant={index >= first && index < first + shown.length ? `line-${index}` : undefined}>
    <div role="none" style={{height: `${lines.length * height}px`}}>
      {shown.map((line, i) => <Row key={keyOf(line)} {...{line, index: first + i, use}} isActive={first + i === index}
        isChosen={!!chosen && isAt(line, chosen)} isMarked={line.kind === 'row' && tree.marked.has(line.row.path)}/>)}
    </div>
  </div>;
}

function Row({line, index, use, isActive, isChosen, isMarked}: {
  line: Line; index: number; use: (line: Line) => void; isActive: boolean; isChosen: boolean; isMarked: boolean;
}) {
  const isFolder = line.kind === 'row' && line.row.folder;
  const text = line.kind === 'row' ? show(line.row.path.slice(line.level.prefix.length)) || '(no name)' : line.kind === 'failure' ? whatFailed(line.level) : texts[line.kind];
  return <div id={`line-${index}`} role="treeitem" aria-level={line.depth + 1} aria-selected={isChosen}
    aria-expanded={isFolder ? line.kind === 'row' && line.open : undefined}
    aria-setsize={line.level.next !== undefined || line.level.from ? -1 : Math.max(1, line.level.rows.length)}
    aria-posinset={line.kind === 'row' ? line.index + 1 : 1}
    class={['line', line.kind, isFolder && 'folder', isActive && 'active', isMarked && 'marked'].filter(Boolean).join(' ')}
    style={{top: `${index * height}px`, paddingLeft: `${line.depth * 14 + 8}px`}} title={line.kind === 'failure' ? line.level.failure!.message : text} onClick={() => use(line)}>
    <span class="mark" aria-hidden="true"/>
    <bdi>{text}</bdi>
  </div>;
}
