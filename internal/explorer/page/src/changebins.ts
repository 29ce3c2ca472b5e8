// Summaries of a list of changes for the History screen.

import type { HistoryChange as Change } from './apitypes';

export type { Change };

// Bin counts the keys that were written and deleted in the revisions from first to last. before is the revision that
// precedes its largest deletion, or else the bin. That deletion may be a part of a longer one.
export type Bin = { first: number; last: number; puts: number; deletes: number; before: number };

// toBins divides the revisions from first to last into at most count bins of equal width.
export function toBins(changes: Change[], first: number, last: number, count: number): Bin[] {
  const width = Math.ceil((last - first + 1) / count);
  const bins: Bin[] = [];
  for (let start = first; start <= last; start += width)
    bins.push({ first: start, last: Math.min(last, start + width - 1), puts: 0, deletes: 0, before: start - 1 });
  const largestDeletions = new Map<Bin, Change[]>();
  for (const change of changes) {
    const bin = bins[Math.floor((change.revision - first) / width)];
    if (!bin) continue;
    bin[change.deleted ? 'deletes' : 'puts'] += change.keys;
    if (!change.deleted) continue;

    const largest = largestDeletions.get(bin);
    if (!largest || change.keys > largest[0].keys) largestDeletions.set(bin, [change]);
    else if (change.keys === largest[0].keys) largest.push(change);
  }

  // Of equal deletions, the first and the last are the most likely to be routine ones.
  for (const [bin, largest] of largestDeletions) bin.before = largest[largest.length >> 1].revision - 1;
  return bins;
}

// findLargestDeletions returns up to three deletions of several keys.
export const findLargestDeletions = (changes: Change[]) =>
  changes
    .filter(({ deleted, keys }) => deleted && keys > 1)
    .sort((a, b) => b.keys - a.keys)
    .slice(0, 3);
