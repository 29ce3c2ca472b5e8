// The three-way merge of lists, such as lines or the items of a JSON array.

import { diff } from '@codemirror/merge';

export type Side = 'remote' | 'local';
export type Versions<T> = { base: T; remote: T; local: T };

// PickWinner resolves a conflict.
export type PickWinner = <T>(versions: Versions<T>) => T;

type Rules<T> = {
  // identify returns the same string for equal items.
  identify: (item: T) => string;
  // mergeItem merges the versions of one item.
  mergeItem: (versions: Versions<T>) => T;
  pickWinner: PickWinner;
};

// A Hunk replaces the items [from, to) of the base, and makes the list longer by growth items.
type Hunk = { side: Side; from: number; to: number; growth: number };

// A Region is a range of the base, with hunks that overlap.
type Region = { from: number; to: number; hunks: Hunk[] };

// The diff compares strings, so each distinct item becomes one character. The surrogates start above this code.
const maxDistinctItems = 0xd000;

// After this time, the diff returns larger hunks than necessary.
const diffTimeoutMilliseconds = 500;

// findHunks returns the changes of both sides in the order of the base. An insertion precedes a replacement.
function findHunks<T>(versions: Versions<T[]>, identify: Rules<T>['identify']) {
  const codes = new Map<string, string>();
  const encodeItem = (id: string) => {
    if (!codes.has(id)) codes.set(id, String.fromCharCode(codes.size + 1));
    return codes.get(id);
  };
  const encode = (items: T[]) => items.map((item) => encodeItem(identify(item))).join('');
  const encoded = { base: encode(versions.base), remote: encode(versions.remote), local: encode(versions.local) };

  const hunks = (['remote', 'local'] as const).flatMap((side): Hunk[] => {
    const changes =
      codes.size > maxDistinctItems
        ? [{ fromA: 0, toA: versions.base.length, fromB: 0, toB: versions[side].length }]
        : diff(encoded.base, encoded[side], { timeout: diffTimeoutMilliseconds });
    return changes.map(({ fromA, toA, fromB, toB }) => ({
      side,
      from: fromA,
      to: toA,
      growth: toB - fromB - (toA - fromA),
    }));
  });
  return hunks.sort((a, b) => a.from - b.from || a.to - b.to);
}

// groupHunks keeps adjacent hunks apart. Two insertions at one place overlap, because their order is unknown.
function groupHunks(hunks: Hunk[]) {
  const regions: Region[] = [];
  for (const hunk of hunks) {
    const last = regions.at(-1);
    if (last && (hunk.from < last.to || hunk.to === last.from)) {
      last.to = Math.max(last.to, hunk.to);
      last.hunks.push(hunk);
    } else {
      regions.push({ from: hunk.from, to: hunk.to, hunks: [hunk] });
    }
  }
  return regions;
}

function mergeRegion<T>(versions: Versions<T[]>, { identify, mergeItem, pickWinner }: Rules<T>) {
  const { base, remote, local } = versions;
  const areEqual = (a: T[], b: T[]) => a.length === b.length && a.every((item, i) => identify(item) === identify(b[i]));
  if (areEqual(local, base)) return remote;
  if (areEqual(remote, base) || areEqual(remote, local)) return local;

  const keepsLength = remote.length === base.length && local.length === base.length;
  if (!keepsLength) return pickWinner(versions);
  return base.map((item, i) => mergeItem({ base: item, remote: remote[i], local: local[i] }));
}

// mergeSequences applies the changes of both sides to the base.
export function mergeSequences<T>(versions: Versions<T[]>, rules: Rules<T>): T[] {
  const parts: T[][] = [];
  const shift = { remote: 0, local: 0 };
  let position = 0;

  for (const { from, to, hunks } of groupHunks(findHunks(versions, rules.identify))) {
    const start = { remote: from + shift.remote, local: from + shift.local };
    for (const { side, growth } of hunks) shift[side] += growth;
    const region = {
      base: versions.base.slice(from, to),
      remote: versions.remote.slice(start.remote, to + shift.remote),
      local: versions.local.slice(start.local, to + shift.local),
    };
    parts.push(versions.base.slice(position, from), mergeRegion(region, rules));
    position = to;
  }

  return [...parts, versions.base.slice(position)].flat() as T[];
}
