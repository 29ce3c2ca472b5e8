import { signal } from '@preact/signals';

// notification is a status message that is shown briefly and announced by screen readers.
export const notification = signal('');

export function notify(text: string) {
  notification.value = text;
  setTimeout(() => {
    if (notification.value === text) notification.value = '';
  }, 6000);
}
