// The color theme follows the system unless the user selects one.

import { signal } from '@preact/signals';

const themes = ['system', 'light', 'dark'] as const;
type Theme = (typeof themes)[number];
const themeLabels = { system: 'System theme', light: 'Light theme', dark: 'Dark theme' };

const theme = signal<Theme>(themes.find((name) => name === localStorage.getItem('theme')) ?? 'system');
const applyTheme = () => {
  document.documentElement.dataset.theme = theme.value;
};
applyTheme();

export function ThemeSwitch() {
  return (
    <label class="theme">
      <span class="hidden">Theme</span>
      <select
        value={theme.value}
        onChange={(event) => {
          theme.value = event.currentTarget.value as Theme;
          localStorage.setItem('theme', theme.value);
          applyTheme();
        }}
      >
        {themes.map((name) => (
          <option key={name} value={name}>
            {themeLabels[name]}
          </option>
        ))}
      </select>
    </label>
  );
}
