/** The choice between the light theme, the dark theme and that of the system. The browser remembers it. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import { Button } from '../ui/controls.tsx';

const themes = ['system', 'light', 'dark'] as const;
type Theme = (typeof themes)[number];
const key = 'caudal-theme';

/** Stores `choice` if there is one, and applies the theme. */
export function applyTheme(choice?: Theme): Theme {
  let theme = choice ?? 'system';
  try {
    if (choice !== undefined) localStorage.setItem(key, choice);
    theme = themes.find((name) => name === localStorage.getItem(key)) ?? theme;
  } catch {
    // The browser may forbid storage.
  }
  document.documentElement.dataset['theme'] = theme;
  return theme;
}

export function ThemeSwitch(): JSX.Element {
  const [theme, setTheme] = useState(() => applyTheme());
  return (
    <div class="theme-switch" role="group" aria-label="Theme">
      {themes.map((name) => (
        <Button
          key={name}
          kind="quiet"
          icon={name}
          label={`Use the ${name} theme`}
          pressed={name === theme}
          onClick={() => setTheme(applyTheme(name))}
        />
      ))}
    </div>
  );
}
