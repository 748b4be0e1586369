// The sunburst widget: shares of a total, with one ring for each tag that its query is grouped by.
import type { JSX } from "preact";
import { percent, plural } from "../data/format.ts";
import { type ValueRow, labelOf } from "../data/series.ts";
import { NoData, type Props, format, selectRows } from "./values.tsx";

interface Slice {
  label: string;
  depth: number;
  start: number;
  value: number;
  hue: number;
}

const MAX_SLICES = 10;
const HOLE_RADIUS = 24;
const RADIUS = 50;

const sum = (rows: ValueRow[]): number => rows.reduce((total, row) => total + (row.values[0] ?? 0), 0);

/** The slices of a ring, largest first, each followed by those outside it. The smallest ones are merged. */
function buildSlices(rows: ValueRow[], parent?: Slice): Slice[] {
  const depth = parent ? parent.depth + 1 : 0;
  const byLabel = new Map<string, ValueRow[]>();
  for (const row of rows) {
    const label = labelOf(row.tags.slice(0, depth + 1)) || "all";
    if (!byLabel.has(label)) byLabel.set(label, []);
    byLabel.get(label)?.push(row);
  }
  const groups = [...byLabel].sort((one, other) => sum(other[1]) - sum(one[1]));
  if (groups.length > MAX_SLICES) {
    const rest = groups.splice(MAX_SLICES - 1);
    groups.push([plural(rest.length, "other"), [{ tags: [], values: [sum(rest.flatMap(([, members]) => members))] }]]);
  }
  let start = parent?.start ?? 0;
  return groups.flatMap(([label, members], at) => {
    const slice = { label, depth, start, value: sum(members), hue: parent?.hue ?? at };
    start += slice.value;
    return [
      slice,
      ...buildSlices(
        members.filter((row) => row.tags.length > depth + 1),
        slice,
      ),
    ];
  });
}

/** A sector of a ring; `from` and `to` are turns, clockwise from the top. */
function drawSector(from: number, to: number, inner: number, outer: number): string {
  const point = (turns: number, radius: number) =>
    `${radius * Math.sin(2 * Math.PI * turns)} ${-radius * Math.cos(2 * Math.PI * turns)}`;
  // In two halves, since one arc cannot be a whole circle.
  const arc = (end: number, radius: number, sweep: number) =>
    [(from + to) / 2, end].map((turns) => `A${radius} ${radius} 0 0 ${sweep} ${point(turns, radius)}`).join("");
  return `M${point(from, outer)}${arc(to, outer, 1)}L${point(to, inner)}${arc(from, inner, 0)}Z`;
}

export function Sunburst({ data, definition }: Props): JSX.Element {
  if (data.rows.length === 0) return <NoData />;
  const groups = selectRows({ data, definition }, Infinity);
  // Several formulas are the innermost ring.
  const parts = data.columns.flatMap((column, at) =>
    groups.map((row) => ({
      tags: data.columns.length > 1 ? [`formula:${column.label}`, ...row.tags] : row.tags,
      values: [row.values[at] ?? 0],
    })),
  );
  const rows = parts.filter((row) => sum([row]) > 0);
  if (rows.length === 0) return <p class="muted">No value is above 0.</p>;
  const omitted = data.rows.length - groups.length + parts.filter((row) => sum([row]) < 0).length;
  const total = sum(rows);
  const slices = buildSlices(rows);
  const width = (RADIUS - HOLE_RADIUS) / (1 + Math.max(...slices.map((slice) => slice.depth)));
  const show = (value: number) => format(value, data.columns[0]);
  return (
    <div class="rings">
      <svg viewBox="-50 -50 100 100" aria-hidden="true">
        {slices.map(({ label, depth, start, value, hue }, at) => (
          <path
            key={at}
            class={`hue${hue}`}
            opacity={0.7 ** depth}
            d={drawSector(
              start / total,
              (start + value) / total,
              HOLE_RADIUS + depth * width,
              HOLE_RADIUS + (depth + 1) * width,
            )}
          >
            <title>
              {label}: {show(value)}
            </title>
          </path>
        ))}
      </svg>
      <ul tabIndex={0} aria-label={definition.title || "Shares"}>
        {!definition.hide_total && (
          <li>
            <span>Total</span> <b>{show(total)}</b> <small />
          </li>
        )}
        {slices.map(({ label, depth, value, hue }, at) => (
          <li key={at} style={{ paddingLeft: `${depth}em` }}>
            <i class={`hue${hue}`} /> <span>{label}</span> <b>{show(value)}</b>{" "}
            <small>{percent((100 * value) / total, 1)}</small>
          </li>
        ))}
        {omitted > 0 && <li class="muted">Without {plural(omitted, "group")} below 0 or beyond the widget's limit.</li>}
      </ul>
    </div>
  );
}
