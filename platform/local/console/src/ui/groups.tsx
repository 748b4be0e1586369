// Charts with a line for each group of a query.
import type { JSX } from "preact";
import { hue } from "../data/contents.ts";
import { exact, plural } from "../data/format.ts";
import type { Series } from "../data/series.ts";
import type { Unit } from "../data/types.ts";
import { NO_UNIT, amount, quantity } from "../data/units.ts";
import { Chart, onGrid } from "./chart.tsx";
import type { Line, Mark, Marker } from "./plot.ts";

const MAX_LINES = 10;

/** A colour for each group. The first line of a service has the service's; other lines get those that are left. */
export function chooseColours(groups: string[][]): string[] {
  const own = groups.map((tags) => {
    const service = tags.find((tag) => tag.startsWith("service:"));
    return service ? hue(service.slice("service:".length)) : -1;
  });
  const left = [...Array(MAX_LINES).keys()].filter((colour) => !own.includes(colour));
  return own.map((colour, at) => `--hue${colour >= 0 && own.indexOf(colour) === at ? colour : (left.shift() ?? 0)}`);
}

/** Lines as stacked bars: each is as high as itself and those after it, which are drawn over it. */
function stack(lines: Line[]): Line[] {
  return lines.map((line, position) => ({
    ...line,
    kind: "bars",
    told: line.values,
    values: line.values.map((value, at) => {
      const below = lines.slice(position + 1).map((other) => other.values[at] ?? 0);
      return value && below.filter((other) => other * value > 0).reduce((sum, other) => sum + other, value);
    }),
  }));
}

export interface Timeseries {
  series: (Series & { label: string; unit: Unit; suffix?: string })[];
  markers?: Marker[];
  interval: number;
  from: number;
  to: number;
}

export function GroupChart(props: {
  label: string;
  data: Timeseries;
  height: number;
  bars?: boolean;
  marks?: Mark[];
}): JSX.Element {
  const { series, interval, from, to } = props.data;
  const peaks = new Map(
    series.map((line) => [line, line.points.reduce((peak, [, value]) => Math.max(peak, Math.abs(value ?? 0)), 0)]),
  );
  const highest = new Set(
    series.toSorted((one, other) => (peaks.get(other) ?? 0) - (peaks.get(one) ?? 0)).slice(0, MAX_LINES),
  );
  const shown = series.filter((line) => highest.has(line));
  const colours = chooseColours(shown.map((line) => line.tags));
  const grid = (points: Series["points"]) => onGrid(from / 1000, (to - 1) / 1000, interval, points);
  const sameUnit = new Set(shown.map((line) => JSON.stringify(line.unit))).size === 1;
  const unit = (sameUnit && shown[0]?.unit) || NO_UNIT;
  const lines = shown.map(
    (line, at): Line => ({
      label: line.label,
      values: grid(line.points).values,
      colour: colours[at] ?? "--accent",
      kind: "line",
      show: (value) =>
        shown.length > 2 ? amount(value, line.unit) : `${quantity(value, line.unit)} ${line.suffix ?? ""}`.trim(),
      showExactly: (value) =>
        shown.length > 2
          ? amount(value, line.unit, exact)
          : `${quantity(value, line.unit)} ${line.suffix ?? ""}`.trim(),
      addsUp: line.unit.adds_up,
    }),
  );
  return (
    <>
      <Chart
        label={props.label}
        seconds={grid([]).seconds}
        since={from}
        until={to}
        lines={props.bars ? stack(lines) : lines}
        show={(value) => amount(value, unit)}
        height={props.height}
        marks={props.marks ?? []}
        markers={props.data.markers ?? []}
      />
      {series.length > MAX_LINES && (
        <p class="muted">
          The highest {MAX_LINES} of {plural(series.length, "series", "series")} are shown.
        </p>
      )}
    </>
  );
}
