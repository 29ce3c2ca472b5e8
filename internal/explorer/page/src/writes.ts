// Client for write sets (internal/explorer/write_set.go): preview many changes, then apply them by compare-and-swap.

import { ApiError, postLines, targetPath, toApiError } from './api';
import type { AppliedWrites, Write, WritePreview } from './apitypes';
import { formatKey, fromBase64 } from './keys';

export type { Write };
export type PreviewedWrite = WritePreview & { write: Write };

// These limits fit etcd's defaults for --max-txn-ops and --max-request-bytes.
const maxBatchWrites = 128;
const maxBatchBytes = 1 << 20;

// toBatches splits writes into transactions. A transaction contains each key twice.
export function toBatches<T extends { write: Write; size: number }>(items: T[]): T[][] {
  const batches: T[][] = [];
  let batchBytes = Infinity;
  for (const item of items) {
    const bytes = 2 * item.write.key.length + item.size;
    if (batchBytes + bytes > maxBatchBytes || batches.at(-1)!.length === maxBatchWrites) {
      batches.push([]);
      batchBytes = 0;
    }
    batches.at(-1)!.push(item);
    batchBytes += bytes;
  }
  return batches;
}

export const toRequest = ({ write, modified }: PreviewedWrite) => ({ ...write, modified });

type OnProgress = (count: number) => void;

export async function previewWrites(target: string, writes: Write[], signal: AbortSignal, onProgress?: OnProgress) {
  const previewed: PreviewedWrite[] = [];
  for (const batch of toBatches(writes.map((write) => ({ write, size: write.bytes?.length ?? 0 })))) {
    onProgress?.(previewed.length);
    const lines = batch.map(({ write }) => write);
    const previews = await postLines<WritePreview[]>(targetPath(target, 'writes/preview'), lines, signal);
    previewed.push(...previews.map((preview, i) => ({ ...preview, write: lines[i] })));
  }
  return previewed;
}

async function checkUnchanged(target: string, changes: PreviewedWrite[], signal: AbortSignal) {
  const writes = changes.map(({ write }) => write);
  const stale = (await previewWrites(target, writes, signal)).find(
    ({ modified }, i) => modified !== changes[i].modified,
  );
  if (stale)
    throw new ApiError('conflict', `"${formatKey(fromBase64(stale.write.key))}" has changed since the preview.`);
}

// Outcome says that the first `applied` changes were made, except for the keys in `skipped`, and that the next
// `uncertain` ones may have been.
export type Outcome = { applied: number; skipped: string[]; uncertain: number; failure?: ApiError };

// applyWrites commits the changes in order, and stops at the first failure. A key that has changed since the preview is
// one, unless skipChanged is set. The signal takes effect between transactions, so that the outcome is known.
export async function applyWrites(
  target: string,
  changes: PreviewedWrite[],
  signal: AbortSignal,
  onProgress: OnProgress,
  skipChanged = false,
): Promise<Outcome> {
  const batches = toBatches(changes);
  const path = targetPath(target, skipChanged ? 'writes/apply?skipChanged' : 'writes/apply');
  const outcome: Outcome = { applied: 0, skipped: [], uncertain: 0 };
  let inFlight = 0;

  try {
    // Most conflicts arise while the user reads the preview. Find those before the first transaction.
    if (batches.length > 1 && !skipChanged) await checkUnchanged(target, changes, signal);

    for (const batch of batches) {
      if (signal.aborted) break;
      inFlight = batch.length;
      const { skipped = [] } = await postLines<AppliedWrites>(path, batch.map(toRequest));
      outcome.skipped.push(...skipped);
      outcome.applied += batch.length;
      onProgress(outcome.applied);
    }
  } catch (reason) {
    const failure = toApiError(reason);
    const uncertain = ['unavailable', 'full'].includes(failure.code) ? inFlight : 0;
    if (reason !== signal.reason) return { ...outcome, uncertain, failure };
  }
  return outcome;
}
