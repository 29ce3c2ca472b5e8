// Unsaved edits. They survive navigation to other keys, but are never written to disk, because they may contain
// secrets.

import { signal } from '@preact/signals';
import type { Value } from './api';
import type { Key } from './keys';

export type Draft = {
  // original is the value that is being edited. It is absent for a new key.
  original?: Value;
  text: string;
  // bytes takes precedence over text when an old value is restored.
  bytes?: string;
};

const drafts = signal(new Map<string, Draft>());

const draftId = (target: string, key: Key) => `${target} ${key}`;

export const getDraft = (target: string, key: Key) => drafts.value.get(draftId(target, key));

export function storeDraft(target: string, key: Key, draft?: Draft) {
  const updated = new Map(drafts.peek());
  if (draft) updated.set(draftId(target, key), draft);
  else updated.delete(draftId(target, key));
  drafts.value = updated;
}

addEventListener('beforeunload', (event) => {
  if (drafts.peek().size) event.preventDefault();
});
