// Queries over time and as single values. The backend computes them, with their formulas.
import { LOCAL, ask, withQuery } from "./api.ts";
import type { BoardFormula, BoardQuery, Unit } from "./types.ts";

/** The attributes of a request to Datadog's query API; `from` and `to` in milliseconds. */
export interface Question {
  queries: BoardQuery[];
  formulas: BoardFormula[];
  from: number;
  to: number;
}

export interface Series {
  /** The position of its formula. */
  formula: number;
  tags: string[];
  points: [second: number, value: number | null][];
}

export interface ValueRow {
  tags: string[];
  /** One for each formula. */
  values: (number | null)[];
}

type Column = { type: "group"; name: string; values: string[][] } | { type: "number"; values: (number | null)[] };

const INTERVALS = [10, 20, 60, 120, 300, 600, 1800, 3600, 14_400];
const MAX_POINTS = 90;

/** The seconds between the points of a chart: what a query's `.rollup()` says, or what suits the time range. */
export function chooseInterval({ queries, from, to }: Omit<Question, "formulas">): number {
  const rollups = queries.flatMap((query) =>
    [...(query.query ?? "").matchAll(/\.rollup\([^)\d]*(\d+)/g)].map((match) => Number(match[1])),
  );
  if (rollups.length > 0) return Math.max(Math.min(...rollups), 10);
  return INTERVALS.find((interval) => (to - from) / 1000 / interval <= MAX_POINTS) ?? 86_400;
}

async function post<T>(kind: string, attributes: object, signal: AbortSignal): Promise<T> {
  const body = { data: { type: `${kind}_request`, attributes } };
  return (await ask<{ data: { attributes: T } }>(`${LOCAL}/query/${kind}`, signal, body)).data.attributes;
}

export async function querySeries(question: Question, interval: number, signal: AbortSignal): Promise<Series[]> {
  const found = await post<{
    series: { group_tags: string[]; query_index: number }[];
    times: number[];
    values: (number | null)[][];
  }>("timeseries", { ...question, interval: interval * 1000 }, signal);
  return found.series.map((series, row) => ({
    formula: series.query_index,
    tags: series.group_tags,
    points: found.times.map((time, column) => [time / 1000, found.values[row]?.[column] ?? null]),
  }));
}

export async function queryValues(question: Question, signal: AbortSignal): Promise<ValueRow[]> {
  const { columns } = await post<{ columns: Column[] }>("scalar", question, signal);
  return (columns[0]?.values ?? []).map((_, row) => ({
    tags: columns.flatMap((column) =>
      column.type === "group" ? [`${column.name}:${column.values[row]?.join(", ")}`] : [],
    ),
    values: columns.flatMap((column) => (column.type === "number" ? [column.values[row] ?? null] : [])),
  }));
}

export function queryUnit(query: string, signal: AbortSignal): Promise<Unit> {
  return ask<Unit>(withQuery(`${LOCAL}/unit`, { query }), signal);
}

/** The values of a group's tags, as its label. */
export function labelOf(tags: string[]): string {
  return tags.map((tag) => tag.slice(tag.indexOf(":") + 1)).join(", ");
}
