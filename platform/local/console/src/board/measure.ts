// Runs the requests of a widget, with the values of the board's variables.
import { ask } from "../data/api.ts";
import {
  type Question,
  type ValueRow,
  chooseInterval,
  labelOf,
  querySeries,
  queryUnit,
  queryValues,
} from "../data/series.ts";
import type {
  Board,
  BoardFormula,
  BoardQuery,
  BoardRequest,
  Definition,
  TemplateVariable,
  Unit,
} from "../data/types.ts";
import { CURRENCY_CODES, NO_UNIT } from "../data/units.ts";
import type { Timeseries } from "../ui/groups.tsx";
import type { Marker } from "../ui/plot.ts";

const MAX_MARKERS = 50;

export type Variables = { name: string; prefix: string; values: string[] }[];

/** What a widget is shown for; `from` and `to` in milliseconds. */
export interface Selection {
  variables: Variables;
  from: number;
  to: number;
}

export interface Values {
  columns: { label: string; unit: Unit; suffix: string }[];
  rows: ValueRow[];
}

export const defaultOf = (variable: TemplateVariable): string =>
  variable.defaults?.join(", ") || variable.default || "*";

/** The address has a variable's values between commas. */
export function variablesOf(board: Board, query: URLSearchParams): Variables {
  return (board.template_variables ?? []).map((variable) => ({
    name: variable.name,
    prefix: variable.prefix ?? "",
    values: (query.get(`var-${variable.name}`) ?? defaultOf(variable))
      .split(",")
      .map((value) => value.trim())
      .filter(Boolean),
  }));
}

/** Replace `$name` and `$name.value`. A variable with `*` matches everything, and one with several values any of them. */
export function fillVariables(text: string, variables: Variables): string {
  // Datadog refuses a metric's filter that has OR beside `,` or `!`.
  const withFilters = text.replace(/(?<!\bby\s*)\{([^{}]*\$[^{}]*)\}/g, (_, filter: string) => {
    const filled = replaceNames(filter, variables);
    if (!filled.includes(" OR ")) return `{${filled}}`;
    return `{${splitQueries(filled)
      .map((part) => part.replace(/^!/, "NOT "))
      .join(" AND ")}}`;
  });
  return replaceNames(withFilters, variables);
}

function replaceNames(text: string, variables: Variables): string {
  const longestFirst = variables.toSorted((one, other) => other.name.length - one.name.length);
  return text.replace(/\$([\w.-]+)/g, (whole, word: string) => {
    const found = longestFirst.find(({ name }) => word.startsWith(name) && !/^\w/.test(word.slice(name.length)));
    if (!found) return whole;
    const rest = word.slice(found.name.length);
    const isValue = rest.startsWith(".value");
    const after = isValue ? rest.slice(".value".length) : rest;
    if (found.values.length === 0 || found.values.includes("*")) return `*${after}`;
    const terms = found.values.map((value) => (found.prefix && !isValue ? `${found.prefix}:${value}` : value) + after);
    return terms.length > 1 ? `(${terms.join(" OR ")})` : terms.join();
  });
}

/** Split a `q` at the commas that are outside brackets. */
function splitQueries(text: string): string[] {
  const queries = [""];
  let depth = 0;
  for (const character of text) {
    depth += Number("({[".includes(character)) - Number(")}]".includes(character));
    if (character === "," && depth === 0) queries.push("");
    else queries[queries.length - 1] += character;
  }
  return queries.map((query) => query.trim()).filter(Boolean);
}

function buildQuestion(request: BoardRequest, { variables, from, to }: Selection): Question {
  const legacy: BoardQuery[] = splitQueries(request.q ?? "").map((query) => ({
    query,
    aggregator: request.aggregator ?? "avg",
  }));
  const queries = (request.queries ?? legacy).map((query, at) => ({
    name: `query${at + 1}`,
    data_source: "metrics",
    ...query,
    ...(query.query && { query: fillVariables(query.query, variables) }),
    ...(query.search && { search: { query: fillVariables(query.search.query ?? "", variables) } }),
  }));
  if (queries.length === 0) throw new Error("This widget has no supported query.");
  const findAlias = (at: number) =>
    request.metadata?.find((entry) => entry.expression.trim() === legacy[at]?.query)?.alias_name;
  const formulas = request.formulas?.length
    ? request.formulas
    : queries.map((query, at) => ({ formula: query.name, alias: findAlias(at) || query.query || query.name }));
  return {
    queries,
    formulas: formulas.map((formula) => ({ ...formula, formula: fillVariables(formula.formula, variables) })),
    from,
    to,
  };
}

/** The label and unit of a formula: the widget's own unit, or else that of its metrics. */
async function describe(
  formula: BoardFormula,
  question: Question,
  definition: Definition,
  signal: AbortSignal,
): Promise<Values["columns"][number]> {
  const label = formula.alias ?? formula.formula;
  const given = formula.number_format?.unit;
  if (given?.unit_name)
    return { label, unit: { ...NO_UNIT, name: given.unit_name, per: given.per_unit_name ?? "" }, suffix: "" };
  const suffix = given?.label ?? definition.custom_unit;
  if (suffix && CURRENCY_CODES.has(suffix)) return { label, unit: { ...NO_UNIT, name: suffix }, suffix: "" };
  if (suffix) return { label, unit: NO_UNIT, suffix };
  const whole = formula.formula.replace(
    /[A-Za-z_]\w*/g,
    (name) => question.queries.find((query) => query.name === name)?.query ?? name,
  );
  return { label, unit: await queryUnit(whole, signal), suffix: "" };
}

function describeAll(question: Question, definition: Definition, signal: AbortSignal): Promise<Values["columns"]> {
  return Promise.all(question.formulas.map((formula) => describe(formula, question, definition, signal)));
}

/** The tags that a query is grouped by, in its own order. */
function listGroupKeys(query: BoardQuery): string[] {
  if (Array.isArray(query.group_by)) return query.group_by.map((group) => group.facet);
  return (
    /\bby\s*\{([^}]*)/
      .exec(query.query ?? "")?.[1]
      ?.split(",")
      .map((key) => key.trim()) ?? []
  );
}

export async function measureValues(
  definition: Definition,
  selection: Selection,
  signal: AbortSignal,
): Promise<Values> {
  const request = definition.requests?.[0] ?? {};
  const question = buildQuestion(request, selection);
  // A top list or a sunburst has the groups of all queries of a `q` as its rows.
  if (!request.queries && question.queries.length > 1 && ["toplist", "sunburst"].includes(definition.type)) {
    const parts = await Promise.all(
      splitQueries(request.q ?? "").map((q) =>
        measureValues({ ...definition, requests: [{ ...request, q }] }, selection, signal),
      ),
    );
    const sameUnit = new Set(parts.map((part) => JSON.stringify(part.columns[0]?.unit))).size === 1;
    return {
      columns: [(sameUnit && parts[0]?.columns[0]) || { label: "", unit: NO_UNIT, suffix: "" }],
      rows: parts.flatMap((part) =>
        part.rows.map((row) => ({ ...row, tags: [`query:${part.columns[0]?.label}`, ...row.tags] })),
      ),
    };
  }
  const [columns, rows] = await Promise.all([describeAll(question, definition, signal), queryValues(question, signal)]);
  const keys = listGroupKeys(question.queries[0] ?? {});
  const position = (tag: string) => keys.indexOf(tag.slice(0, tag.indexOf(":")));
  return {
    columns,
    rows: rows.map((row) => ({ ...row, tags: row.tags.toSorted((one, other) => position(one) - position(other)) })),
  };
}

/** The search of a request that marks events on a chart; undefined for other requests. */
function findEventSearch({ display_type, queries }: BoardRequest): string | undefined {
  const query = queries?.[0];
  return display_type === "overlay" && query?.data_source === "events" ? (query.search?.query ?? "") : undefined;
}

/** The newest events that match a search, oldest first. */
async function findMarkers(search: string, { variables, from, to }: Selection, signal: AbortSignal): Promise<Marker[]> {
  const filter = { query: fillVariables(search, variables) || "*", from: `${from}`, to: `${to}` };
  const { data } = await ask<{ data: { attributes: { attributes: { title: string; timestamp: number } } }[] }>(
    "/api/v2/events/search",
    signal,
    { filter, page: { limit: MAX_MARKERS } },
  );
  return data
    .map(({ attributes: { attributes } }) => ({ at: attributes.timestamp, label: attributes.title }))
    .reverse();
}

export async function measureSeries(
  definition: Definition,
  selection: Selection,
  signal: AbortSignal,
): Promise<Timeseries> {
  const requests = definition.requests ?? [];
  const questions = requests
    .filter((request) => findEventSearch(request) === undefined)
    .map((request) => buildQuestion(request, selection));
  const searches = requests.flatMap((request) => findEventSearch(request) ?? []);
  const interval = chooseInterval({ ...selection, queries: questions.flatMap((question) => question.queries) });
  const several = questions.flatMap((question) => question.formulas).length > 1;
  const answers = questions.map(async (question) => {
    const [columns, found] = await Promise.all([
      describeAll(question, definition, signal),
      querySeries(question, interval, signal),
    ]);
    return found.map((series) => {
      const { label = "", unit = NO_UNIT, suffix = "" } = columns[series.formula] ?? {};
      const words = [(several || series.tags.length === 0) && label, labelOf(series.tags)];
      return { ...series, unit, suffix, label: words.filter(Boolean).join(" ") };
    });
  });
  const [series, markers] = await Promise.all([
    Promise.all(answers),
    Promise.all(searches.map((search) => findMarkers(search, selection, signal))),
  ]);
  return { series: series.flat(), markers: markers.flat(), interval, from: selection.from, to: selection.to };
}
