// The lazily loaded tree of a target's keys. A level may have a million rows, so it is read in pages and may start
// at any key. Each page is read at the current revision. The watch updates the displayed folder at once. It misses
// other folders and bursts, so the rows on the screen are also read again when the revision changes.

import { signal } from '@preact/signals';
import { type ApiError, type LevelLine, streamLines, targetPath, toApiError } from './api';
import { fromBase64, type Key, parentFolder, toBase64 } from './keys';
import { onNewTimeline } from './timeline';

// Row is a key, or a folder, whose path ends with its separator.
export type Row = { path: Key; folder: boolean };

export type Level = {
  prefix: Key;
  rows: Row[];
  // from is the key at which the loaded rows start. It is empty if they start at the first row.
  from: Key;
  // next is the server's cursor for the next page. It is absent at the end of the level.
  next?: string;
  // hasAssumedRows is true if the user may not list the level. It then has only the rows that the user navigated to.
  hasAssumedRows?: boolean;
  // generation is that of the tree when the level was created. lastResync identifies the range last read again.
  generation: number;
  lastResync?: string;
  loading?: Promise<void>;
  failure?: ApiError;
};

// Line is one line of the tree on the screen.
export type Line = { depth: number; level: Level } & (
  | { kind: 'row'; row: Row; index: number; open: boolean }
  | { kind: 'earlier' | 'more' | 'failure' | 'empty' }
);

const rowsPerPage = 100;

export class Tree {
  readonly version = signal(0);
  // highlightedPaths holds the rows that changed in the last two seconds.
  readonly highlightedPaths = new Set<Key>();
  private levels = new Map<Key, Level>();
  private openFolders = new Set<Key>(['']);
  // generation increases whenever etcd may have changed.
  private generation = 0;
  private visibleLines: Line[] = [];
  private isResyncing = false;
  private lineCache?: { version: number; lines: Line[] };

  constructor(private target: string) {
    void this.expandOnlyChild('');
  }

  // lines returns the lines of all open folders, including those scrolled out of view.
  lines(): Line[] {
    const version = this.version.value;
    if (this.lineCache?.version !== version) {
      const lines: Line[] = [];
      this.addLines('', 0, lines);
      this.lineCache = { version, lines };
    }
    return this.lineCache!.lines;
  }

  private addLines(prefix: Key, depth: number, lines: Line[]) {
    const level = this.getOrLoadLevel(prefix);
    if (level.from) lines.push({ kind: 'earlier', level, depth });
    level.rows.forEach((row, index) => {
      for (let child: Row | undefined = row; child; child = this.onlyChildFolder(row)) row = child;
      const open = row.folder && this.openFolders.has(row.path);
      lines.push({ kind: 'row', row, index, open, level, depth });
      if (open) this.addLines(row.path, depth + 1, lines);
    });
    if (level.failure) lines.push({ kind: 'failure', level, depth });
    else if (level.next !== undefined) lines.push({ kind: 'more', level, depth });
    else if (!level.rows.length) lines.push({ kind: 'empty', level, depth });
  }

  // onlyChildFolder returns the only child of an open folder, if that child is a folder. The two share a line.
  private onlyChildFolder(row: Row): Row | undefined {
    const level = row.folder && this.openFolders.has(row.path) && this.levels.get(row.path);
    if (!level || level.rows.length !== 1 || level.next !== undefined || level.from) return undefined;
    return level.rows[0].folder ? level.rows[0] : undefined;
  }

  // getOrLoadLevel returns the level of a folder. It starts loading on first use, or if from is given.
  private getOrLoadLevel(prefix: Key, from = ''): Level {
    let level = this.levels.get(prefix);
    if (!level || from) {
      level = { prefix, rows: [], from, next: toBase64(from), generation: this.generation };
      this.levels.set(prefix, level);
      void this.load(level);
    }
    return level;
  }

  invalidate() {
    this.version.value++;
  }

  // load reads the next page.
  load(level: Level): Promise<void> {
    if (level.next === undefined) return Promise.resolve();
    return level.loading ?? this.track(level, this.fetchPage(level));
  }

  // track makes read the only running request of a level, and records whether it failed.
  private track(level: Level, read: Promise<void>) {
    return (level.loading = read
      .then(() => undefined, toApiError)
      .then((failure) => {
        level.failure = failure;
        level.loading = undefined;
        this.invalidate();
      }));
  }

  private async fetchPage(level: Level) {
    const { rows, next } = await this.fetchRows(level.prefix, level.next!, rowsPerPage);
    // Assumed rows are replaced, because the user may now list this level.
    level.rows = level.hasAssumedRows ? rows : level.rows.concat(rows);
    [level.next, level.hasAssumedRows] = [next, false];
  }

  private async fetchRows(prefix: Key, from: string, limit: number) {
    const rows: Row[] = [];
    let next: string | undefined;
    const query = { prefix: toBase64(prefix), from, limit };
    const { signal } = new AbortController();
    for await (const { row, end } of streamLines<LevelLine>(targetPath(this.target, 'level'), query, signal)) {
      if (row) rows.push({ path: prefix + fromBase64(row.name) + (row.folder ? '/' : ''), folder: !!row.folder });
      if (end) next = end.next || undefined;
    }
    return { rows, next };
  }

  // firstFailure returns the error of an open folder that could not be read, unless the user may not read it.
  firstFailure() {
    return this.lines().find(({ level }) => level.failure && level.failure.code !== 'denied')?.level.failure;
  }

  // refresh marks all rows as stale. They are read again as soon as they are on the screen.
  refresh() {
    this.generation++;
    void this.resync();
  }

  setVisibleLines(lines: Line[]) {
    this.visibleLines = lines;
    void this.resync();
  }

  // resync reads the stale rows on the screen again, one level at a time. It then pauses, to limit the load on etcd.
  private async resync() {
    if (this.isResyncing) return;
    this.isResyncing = true;
    const start = performance.now();
    let hasRead = false;
    for (const [level, { from, limit }] of this.visibleRanges()) {
      const stamp = `${this.generation} ${limit} ${from}`;
      const isCurrent = level.generation === this.generation || level.lastResync === stamp;
      if (isCurrent || level.loading || level.failure?.code === 'denied') continue;
      [level.lastResync, hasRead] = [stamp, true];
      await this.track(level, this.replaceRows(level, from, limit));
    }
    if (hasRead) await new Promise((resolve) => setTimeout(resolve, 250 + 2 * (performance.now() - start)));
    this.isResyncing = false;
    if (hasRead) void this.resync();
  }

  // visibleRanges returns the part of each level that is on the screen, with a margin.
  private visibleRanges() {
    const ranges = new Map<Level, { from: Key; limit: number }>();
    const add = (level: Level | undefined, index: number) => {
      if (!level) return;
      const { from, limit } = ranges.get(level) ?? { from: level.rows[index - 1]?.path ?? level.from, limit: 10 };
      ranges.set(level, { from, limit: limit + 1 });
    };
    for (const line of this.visibleLines) {
      add(line.level, line.kind === 'row' ? line.index : line.kind === 'earlier' ? 0 : line.level.rows.length);
      if (line.kind !== 'row') continue;
      // Folders that share this line have levels too.
      for (let path = parentFolder(line.row.path); path.length > line.level.prefix.length; path = parentFolder(path))
        add(this.levels.get(path), 0);
    }
    return ranges;
  }

  // replaceRows reads a range of a level again. If it has changed, the later rows are dropped, and load on demand.
  private async replaceRows(level: Level, from: Key, limit: number) {
    const { rows, next } = await this.fetchRows(level.prefix, toBase64(from), limit);
    const current = level.rows.filter(({ path }) => path < from).concat(rows);
    const isUnchanged = current.every(({ path }, i) => path === level.rows[i]?.path);
    if (!isUnchanged || next === undefined || current.length === level.rows.length)
      [level.rows, level.next] = [current, next];
  }

  reloadFromStart(level: Level) {
    this.levels.delete(level.prefix);
    this.invalidate();
  }

  toggle(row: Row, open = !this.openFolders.has(row.path)) {
    this.openFolders[open ? 'add' : 'delete'](row.path);
    if (open) void this.expandOnlyChild(row.path);
    this.invalidate();
  }

  // expandOnlyChild opens a folder that has no siblings, to save the user a click.
  private async expandOnlyChild(prefix: Key) {
    await this.getOrLoadLevel(prefix).loading;
    const child = this.onlyChildFolder({ path: prefix, folder: true });
    if (child && !this.openFolders.has(child.path)) this.toggle(child, true);
  }

  // reveal opens the ancestors of a key or folder and returns its row. If the row does not exist, it returns the
  // next one.
  async reveal(destination: Row): Promise<Row | undefined> {
    for (let prefix = ''; ;) {
      const row = await this.findRow(prefix, childToward(prefix, destination.path));
      if (
        !row?.folder ||
        (row.path === destination.path && destination.folder) ||
        !destination.path.startsWith(row.path)
      )
        return row;
      this.openFolders.add(row.path);
      this.invalidate();
      prefix = row.path;
    }
  }

  // findRow returns the first row of a level at or after wanted. If that part is not loaded, it reloads the level
  // from there. If the user may not list the level, it assumes that the wanted row exists.
  private async findRow(prefix: Key, wanted: Row): Promise<Row | undefined> {
    let level = this.getOrLoadLevel(prefix);
    const { path } = wanted;
    await this.waitForLoad(level);
    if (level.failure && level.failure.code !== 'denied') await this.load(level); // The failure may be transient.
    const findLoadedRow = () => level.rows.find((row) => row.path >= path);
    if (!level.failure && (path < level.from || (!findLoadedRow() && level.next !== undefined))) {
      level = this.getOrLoadLevel(prefix, path);
      await this.waitForLoad(level);
    }
    return level.failure?.code === 'denied' ? this.addAssumedRow(level, wanted) : findLoadedRow();
  }

  // waitForLoad waits until a level is idle. It loops, because the view may start another load when one finishes.
  private async waitForLoad(level: Level) {
    while (level.loading) await level.loading;
  }

  // addAssumedRow adds a row to a level that the user may not list, so that a user restricted to one folder can see
  // that folder.
  private addAssumedRow(level: Level, wanted: Row): Row {
    const existing = level.rows.find((row) => row.path === wanted.path);
    if (existing) return existing;
    level.hasAssumedRows = true;
    level.rows = [...level.rows, wanted].sort((a, b) => (a.path < b.path ? -1 : 1));
    this.invalidate();
    return wanted;
  }

  // applyChange updates the tree with a watch event, and highlights the affected row.
  applyChange(change: { key: Key; deleted: boolean }) {
    const { key, deleted } = change;
    for (let prefix = ''; ;) {
      const level = this.levels.get(prefix);
      const child = childToward(prefix, key);
      if (!level) return;
      if (level.loading) {
        void level.loading.then(() => this.applyChange(change)); // The loading page may predate the change.
        return;
      }
      const row = level.rows.find((row) => row.path === child.path && row.folder === child.folder);
      if (!row && !deleted) this.insert(level, child);
      if (!row) return;
      if (!this.openFolders.has(row.path)) this.highlight(row.path);
      if (!row.folder) {
        if (deleted) this.remove(level, row);
        return;
      }
      prefix = row.path;
    }
  }

  private insert(level: Level, row: Row) {
    const index = level.rows.findIndex((other) => other.path > row.path);
    if ((index < 0 && level.next !== undefined) || row.path < level.from) return; // The row is outside the loaded range.
    level.rows.splice(index < 0 ? level.rows.length : index, 0, row);
    this.highlight(row.path);
  }

  // remove deletes a row, and any ancestor folders that become empty.
  private remove(level: Level, row: Row) {
    level.rows.splice(level.rows.indexOf(row), 1);
    if (level.rows.length || level.next !== undefined || level.from || !level.prefix) return;
    this.levels.delete(level.prefix);
    const parent = this.levels.get(parentFolder(level.prefix));
    const folder = parent?.rows.find((other) => other.path === level.prefix);
    if (parent && folder) this.remove(parent, folder);
  }

  private highlight(path: Key) {
    this.highlightedPaths.add(path);
    setTimeout(() => {
      this.highlightedPaths.delete(path);
      this.invalidate();
    }, 2000);
  }
}

// childToward returns the direct child of prefix that is, or contains, path.
function childToward(prefix: Key, path: Key): Row {
  const end = path.indexOf('/', prefix.length);
  return end < 0 ? { path, folder: false } : { path: path.slice(0, end + 1), folder: true };
}

const trees = new Map<string, Tree>();
onNewTimeline(() => trees.clear());

// getTree returns the cached tree of a target, so that loaded rows survive navigation to other screens.
export function getTree(target: string) {
  const tree = trees.get(target) ?? new Tree(target);
  trees.set(target, tree);
  return tree;
}
