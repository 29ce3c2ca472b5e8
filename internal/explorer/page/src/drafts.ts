// Unsaved texts. They survive navigation, but are never written to disk, because they may contain secrets. Only typing
// creates a draft.

import { signal } from '@preact/signals';
import type { Value } from './api';
import type { Key } from './keys';

// An EditDraft belongs to the key that it changes.
export type EditDraft = {
  // original is the value that the text replaces.
  original: Value;
  text: string;
  // overwrites is true if the user has chosen this text over a conflicting write.
  overwrites?: boolean;
};

// A NewKeyDraft has the fields of the form, and belongs to the folder in which that was opened.
export type NewKeyDraft = { name: string; text: string; lease: string; seconds: string };

class Drafts<T extends { text: string }> {
  private readonly drafts = signal(new Map<string, T>());

  get(target: string, path: Key) {
    return this.drafts.value.get(`${target} ${path}`);
  }

  // set removes the draft if there is no new one.
  set(target: string, path: Key, draft?: T) {
    const updated = new Map(this.drafts.peek());
    if (draft) updated.set(`${target} ${path}`, draft);
    else updated.delete(`${target} ${path}`);
    this.drafts.value = updated;
  }

  get hasText() {
    return [...this.drafts.peek().values()].some(({ text }) => text);
  }
}

export const editDrafts = new Drafts<EditDraft>();
export const newKeyDrafts = new Drafts<NewKeyDraft>();

addEventListener('beforeunload', (event) => {
  if (editDrafts.hasText || newKeyDrafts.hasText) event.preventDefault();
});
