// The heat map of a distribution: how many of its values fell into each band, over time.
import type { JSX } from "preact";
import { moment, plural } from "../data/format.ts";
import { chooseInterval, querySeries, queryUnit, queryValues } from "../data/series.ts";
import type { Definition, Unit } from "../data/types.ts";
import { amount } from "../data/units.ts";
import { type Selection, fillVariables } from "./measure.ts";
import { NoData } from "./values.tsx";

const BANDS = 16;

interface Heat {
  /** The edges of the bands, from the lowest value to the highest. */
  edges: number[];
  cells: { at: number; band: number; count: number }[];
  unit: Unit;
  step: number;
  from: number;
  to: number;
}

/** Bands grow by a factor if the values allow it, because most latencies are near the lowest. */
function chooseEdges(low: number, high: number): number[] {
  return [...Array(BANDS + 1).keys()].map((edge) =>
    low > 0 ? low * (high / low) ** (edge / BANDS) : low + ((high - low) * edge) / BANDS,
  );
}

export async function measureHeat(
  definition: Definition,
  { variables, from, to }: Selection,
  signal: AbortSignal,
): Promise<Heat> {
  const given = /^histogram:(.*)/.exec(definition.requests?.[0]?.query?.query ?? "")?.[1];
  if (!given) throw new Error("Only the heat map of a histogram: query is supported.");
  const values = fillVariables(given, variables);
  const build = (queries: string[]) => ({
    queries: queries.map((query, at) => ({ data_source: "metrics", query, aggregator: at ? "max" : "min" })),
    formulas: [],
    from,
    to,
  });
  const [[range], unit] = await Promise.all([
    queryValues(build([`min:${values}`, `max:${values}`]), signal),
    queryUnit(`max:${values}`, signal),
  ]);
  const edges = chooseEdges(range?.values[0] ?? 0, range?.values[1] ?? 0);
  // The last count has no bound, so that rounding loses no value.
  const counters = [...edges.slice(1, -1).map((edge) => `count(v: v<=${edge.toFixed(9)})`), "count"];
  const question = build(counters.map((counter) => `${counter}:${values}.as_count()`));
  const interval = chooseInterval(question);
  const series = await querySeries(question, interval, signal);
  const countUpTo = (band: number, index: number) =>
    series.find((one) => one.formula === band)?.points[index]?.[1] ?? 0;
  const cells = series.flatMap(({ formula: band, points }) =>
    points.map(([second], index) => ({
      at: second * 1000,
      band,
      count: Math.round(countUpTo(band, index) - countUpTo(band - 1, index)),
    })),
  );
  return { edges, cells: cells.filter((cell) => cell.count > 0), unit, step: interval * 1000, from, to };
}

export function Heatmap({ data: { edges, cells, unit, step, from, to } }: { data: Heat }): JSX.Element {
  if (cells.length === 0) return <NoData />;
  const most = Math.max(...cells.map((cell) => cell.count));
  const showEdge = (edge: number) => amount(edges[edge] ?? 0, unit);
  return (
    <figure class="heat">
      <p class="edges">
        {[1, 0.75, 0.5, 0.25, 0].map((share) => (
          <span key={share}>{showEdge(share * BANDS)}</span>
        ))}
      </p>
      <svg
        viewBox={`0 0 ${(to - from) / step} ${BANDS}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`Values from ${showEdge(0)} to ${showEdge(BANDS)}`}
      >
        {cells.map(({ at, band, count }) => (
          <rect
            key={`${at} ${band}`}
            x={(at - from) / step}
            y={BANDS - 1 - band}
            width="1"
            height="1"
            opacity={0.15 + (0.85 * count) / most}
          >
            <title>{`${moment(at)}: ${plural(count, "value")} from ${showEdge(band)} to ${showEdge(band + 1)}`}</title>
          </rect>
        ))}
      </svg>
      <figcaption>
        <span>{moment(from)}</span>
        <span>{moment(to)}</span>
      </figcaption>
    </figure>
  );
}
