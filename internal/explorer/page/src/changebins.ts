// Summaries of a list of changes for the History screen.

// Change is history.Change. Its keys are base64.
export type Change = { revision: number; deleted?: boolean; keys: number; firstKey: string; lastKey?: string };

// Bin counts the keys that were written and deleted in the revisions from first to last. before is the revision that
// precedes its largest deletion, or else the bin.
export type Bin = { first: number; last: number; puts: number; deletes: number; before: number };

// toBins divides the revisions from first to last into at most count bins of equal width.
export function toBins(changes: Change[], first: number, last: number, count: number): Bin[] {
  const width = Math.ceil((last - first + 1) / count);
  const bins: Bin[] = [];
  for (let start = first; start <= last; start += width)
    bins.push({ first: start, last: Math.min(last, start + width - 1), puts: 0, deletes: 0, before: start - 1 });
  const largestDeletions = new Map<Bin, number>();
  for (const { revision, deleted, keys } of changes) {
    const bin = bins[Math.floor((revision - first) / width)];
    if (!bin) continue;
    bin[deleted ? 'deletes' : 'puts'] += keys;
    if (!deleted || keys < (largestDeletions.get(bin) ?? 0)) continue;
    largestDeletions.set(bin, keys);
    bin.before = revision - 1;
  }
  return bins;
}

// findLargestDeletions returns up to three deletions of several keys.
export const findLargestDeletions = (changes: Change[]) =>
  changes
    .filter(({ deleted, keys }) => deleted && keys > 1)
    .sort((a, b) => b.keys - a.keys)
    .slice(0, 3);
