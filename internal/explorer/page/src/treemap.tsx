// A treemap of two levels. It is for the mouse: keyboards and screen readers use the table of the same items.

import { hierarchy, treemap } from 'd3-hierarchy';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

// The values of a Tile's children must add up to its own. isRest marks the sum of many small items.
export type Tile = { name: string; value: number; link?: string; hue?: number; isRest?: boolean; children?: Tile[] };

const headerHeight = 24;

export function Treemap({ tiles, format }: { tiles: Tile[]; format: (value: number) => string }) {
  const element = useRef<HTMLDivElement>(null);
  const [[width, height], setSize] = useState([0, 0]);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([{ contentRect }]) => setSize([contentRect.width, contentRect.height]));
    observer.observe(element.current!);
    return () => observer.disconnect();
  }, []);
  const root = treemap<Tile>()
    .size([width, height])
    .round(true)
    .paddingInner(({ depth }) => (depth ? 1 : 3))
    .paddingOuter(({ depth }) => (depth ? 3 : 0))
    .paddingTop(({ depth }) => (depth ? headerHeight : 0))(
    hierarchy<Tile>({ name: '', value: 0, children: tiles }).sum((tile) => (tile.children?.length ? 0 : tile.value)),
  );
  return (
    <div class="treemap" ref={element} aria-hidden="true">
      {root.descendants().map(({ data, depth, parent, x0, y0, x1, y1 }) => {
        if (!parent || x1 - x0 < 2 || y1 - y0 < 2) return null;
        const { hue } = depth === 1 ? data : parent.data;
        const path = parent.data.name + (data.isRest ? ' ' : '') + data.name;
        return (
          <a
            key={`${depth} ${path}`}
            class={`tile level-${depth} ${data.isRest ? 'rest' : ''}`}
            href={data.link ?? parent.data.link}
            tabIndex={-1}
            title={`${path}\n${format(data.value)}`}
            style={{ left: `${x0}px`, top: `${y0}px`, width: `${x1 - x0}px`, height: `${y1 - y0}px`, '--hue': hue }}
          >
            {x1 - x0 > 48 && y1 - y0 >= headerHeight && (
              <span class={depth === 2 && x1 - x0 > 64 && y1 - y0 > 44 ? 'stacked' : undefined}>
                <bdi>{data.name}</bdi> <small>{format(data.value)}</small>
              </span>
            )}
          </a>
        );
      })}
    </div>
  );
}
