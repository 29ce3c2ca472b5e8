// The age of data that the page does not keep current.

import { useEffect, useState } from 'preact/hooks';

// useAge returns the whole seconds since time, and renders its component again each second.
export function useAge(time: Date) {
  const [, setTicks] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setTicks((ticks) => ticks + 1), 1000);
    return () => clearInterval(timer);
  }, []);
  return Math.max(0, Math.floor((Date.now() - time.getTime()) / 1000));
}

export function formatAge(seconds: number) {
  if (seconds < 120) return `${seconds} s ago`;
  return seconds < 7200 ? `${Math.floor(seconds / 60)} min ago` : `${Math.floor(seconds / 3600)} h ago`;
}
