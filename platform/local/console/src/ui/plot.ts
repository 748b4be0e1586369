// The options of uPlot for a chart: axes, lines, gaps and thresholds.
import uPlot from "uplot";
import { clock } from "../data/format.ts";

export interface Line {
  label: string;
  values: (number | null)[];
  /** A colour of the style sheet, by the name of its variable. */
  colour: string;
  kind: "line" | "step" | "bars";
  /** What is told instead of what is drawn: of stacked bars, the part and not the height. */
  told?: (number | null)[];
  /** Formats its values, if not as the axis does. */
  show?: (value: number) => string;
  /** Formats them in the table of numbers, with every digit. */
  showExactly?: (value: number) => string;
  /** Whether the sum of its values is the total of the time range. */
  addsUp?: boolean | undefined;
}

/** A horizontal line to compare with. */
export interface Mark {
  value: number;
  label: string;
  colour?: string;
}

/** A vertical line at a moment (milliseconds), such as a deployment. */
export interface Marker {
  at: number;
  label: string;
}

export interface ChartProps {
  label: string;
  seconds: number[];
  lines: Line[];
  show: (value: number) => string;
  height?: number;
  marks?: Mark[];
  markers?: Marker[];
  /** If `seconds` are the starts of intervals: where the data ends, in milliseconds. */
  until?: number;
  /** Where it begins. The first interval may begin earlier, and is then incomplete. */
  since?: number;
  /** The least that the axis reaches up to, and where it may begin. */
  least?: number;
  zero?: boolean;
  gaps?: boolean;
  /** Whether the values were computed at `seconds`, from the time before. */
  atMoments?: boolean;
  /** The address of the traces of a point. */
  linkPoint?: ((second: number) => string) | null;
}

const FONT = "11px system-ui, sans-serif";
const ruler = document.createElement("canvas").getContext("2d");

function measureWidth(label: string): number {
  if (!ruler) return 0;
  ruler.font = FONT;
  return Math.ceil(ruler.measureText(label).width);
}

export function options(latest: { current: ChartProps }, width: number, at: { value: number | null }): uPlot.Options {
  const style = getComputedStyle(document.documentElement);
  const colour = (name: string): string => style.getPropertyValue(name).trim();
  const props = latest.current;
  const hasBars = props.lines.some((line) => line.kind === "bars");
  const grid = { stroke: colour("--line"), width: 1 };
  const axis = { stroke: colour("--muted"), font: FONT, grid, ticks: { show: false } };
  return {
    width,
    height: props.height ?? 180,
    // The last label of the time axis may be centred on the right edge.
    padding: [8, measureWidth("00:00:00") / 2 + 2, 0, 0],
    legend: { show: false },
    cursor: {
      sync: { key: "page", setSeries: false },
      drag: { x: false, y: false, setScale: false },
      points: { size: 7 },
    },
    scales: {
      x: {
        time: true,
        // A bar begins at its second, so the last one needs room to the right.
        range: ({ data: [seconds] }, first, last) => [first, last + (hasBars ? (seconds[1] ?? first) - first : 0)],
      },
      y: {
        range: (_plot, low, high) => {
          const marks = latest.current.marks?.map((mark) => mark.value) ?? [];
          const top = Math.max(high ?? 0, latest.current.least ?? 0, ...marks);
          const bottom = latest.current.zero === false ? low : Math.min(low ?? 0, 0, ...marks);
          const room = (top - bottom || 1) * 0.06;
          return [bottom < 0 || latest.current.zero === false ? bottom - room : 0, top + room];
        },
      },
    },
    axes: [
      {
        ...axis,
        size: 26,
        space: 64,
        values: (_plot, splits, _index, _space, step) => splits.map((each) => tick(each, step)),
      },
      {
        ...axis,
        size: (_plot, labels) => 12 + Math.max(28, ...(labels ?? []).map(measureWidth)),
        values: (_plot, splits) => splits.map((each) => latest.current.show(each)),
      },
    ],
    series: [
      {},
      ...props.lines.map((line): uPlot.Series => {
        const stroke = colour(line.colour);
        const bars = line.kind === "bars";
        const paths = bars
          ? uPlot.paths.bars?.({ size: [0.86, 60], align: 1 })
          : line.kind === "step"
            ? uPlot.paths.stepped?.({ align: 1 })
            : uPlot.paths.linear?.();
        return {
          label: line.label,
          stroke,
          width: bars ? 0 : 1.6,
          spanGaps: false,
          ...(paths ? { paths } : {}),
          ...(bars
            ? { fill: stroke, points: { show: false } }
            : { points: { show: false, fill: stroke, filter: findLonePoints } }),
          ...(line.kind === "step" ? { fill: `color-mix(in srgb, ${stroke} 14%, transparent)` } : {}),
        };
      }),
    ],
    hooks: {
      drawAxes: [
        (plot) => {
          if (latest.current.gaps !== false) shadeGaps(plot, colour("--gap"));
        },
      ],
      draw: [
        (plot) => {
          const { left, top, width, height } = plot.bbox;
          for (const mark of latest.current.marks ?? [])
            drawDashes(plot, left, plot.valToPos(mark.value, "y", true), width, 0, colour(mark.colour ?? "--bad"));
          // A marker in the last, incomplete interval is drawn at the edge.
          for (const { at } of latest.current.markers ?? [])
            drawDashes(
              plot,
              Math.min(plot.valToPos(at / 1000, "x", true), left + width),
              top,
              0,
              height,
              colour("--text"),
            );
        },
      ],
      setCursor: [
        (plot) => {
          at.value = plot.cursor.idx ?? null;
        },
      ],
      ready: [
        (plot) => {
          plot.over.addEventListener("click", () => {
            const second = plot.data[0][plot.cursor.idx ?? -1];
            if (second !== undefined && latest.current.linkPoint) location.hash = latest.current.linkPoint(second);
          });
        },
      ],
    },
  };
}

/** The points between two gaps: a line cannot show them. */
function findLonePoints(plot: uPlot, series: number): number[] {
  const has = (index: number): boolean => (plot.data[series]?.[index] ?? null) !== null;
  return [...plot.data[0].keys()].filter((index) => has(index) && !has(index - 1) && !has(index + 1));
}

function tick(second: number, step: number): string {
  if (step >= 86400) {
    return new Date(second * 1000).toLocaleDateString("en-GB", { day: "numeric", month: "short" });
  }
  return clock(second * 1000).slice(0, step < 60 ? 8 : 5);
}

function shadeGaps(plot: uPlot, colour: string): void {
  const [seconds, ...lines] = plot.data;
  const step = (seconds[1] ?? 0) - (seconds[0] ?? 0);
  const { left, top, width, height } = plot.bbox;
  plot.ctx.save();
  plot.ctx.fillStyle = colour;
  const measured = (index: number): boolean => lines.some((line) => (line[index] ?? null) !== null);
  for (let index = 0; index < seconds.length; index += 1) {
    if (measured(index)) continue;
    const start = seconds[index] ?? 0;
    while (index + 1 < seconds.length && !measured(index + 1)) index += 1;
    const from = Math.max(plot.valToPos(start, "x", true), left);
    const to = Math.min(plot.valToPos((seconds[index] ?? 0) + step, "x", true), left + width);
    if (to > from) plot.ctx.fillRect(from, top, to - from, height);
  }
  plot.ctx.restore();
}

function drawDashes(plot: uPlot, x: number, y: number, width: number, height: number, colour: string): void {
  plot.ctx.save();
  plot.ctx.strokeStyle = colour;
  plot.ctx.lineWidth = window.devicePixelRatio;
  plot.ctx.setLineDash([5 * window.devicePixelRatio, 4 * window.devicePixelRatio]);
  plot.ctx.beginPath();
  plot.ctx.moveTo(x, y);
  plot.ctx.lineTo(x + width, y + height);
  plot.ctx.stroke();
  plot.ctx.restore();
}
