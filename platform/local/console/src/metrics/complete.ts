// Completion of metric queries: what can be written at the caret.
import type { Metric, MetricTag } from "../data/types.ts";

export interface Suggestion {
  label: string;
  note: string;
  /** The whole query with the suggestion, and where the caret is then. */
  text: string;
  caret: number;
}

const MAX_SUGGESTIONS = 12;
const AGGREGATORS = ["avg", "sum", "min", "max", "count", "p50", "p75", "p90", "p95", "p99"];
const MODIFIERS = [
  ".as_count()",
  ".as_rate()",
  ".rollup(avg, 60)",
  ".rollup(sum, 60)",
  ".rollup(max, 60)",
  ".fill(zero)",
];

/** The query that people usually want of a metric: counts are added, gauges averaged, distributions at p95. */
export function defaultQuery({ name, type }: Metric): string {
  if (type === "count" || type === "rate") return `sum:${name}{*}.as_count()`;
  return `${type === "distribution" ? "p95" : "avg"}:${name}{*}`;
}

/** The metrics of a query, from left to right. */
export function findMetrics(text: string): string[] {
  return [...text.matchAll(/([A-Za-z][\w.]*)\s*\{/g)].map((match) => match[1] ?? "").filter((name) => name !== "by");
}

/** Suggest what to write at `caret`; `tags` are those of the last metric before it. */
export function suggest(text: string, caret: number, metrics: Metric[], tags: MetricTag[]): Suggestion[] {
  const [before, after] = [text.slice(0, caret), text.slice(caret)];
  const typedBy = (pattern: RegExp): string => pattern.exec(before)?.[0] ?? "";

  /** Replace `typed` before the caret, and the rest of its word after it. */
  function offer(
    typed: string,
    rest: string,
    options: { label: string; note: string; insert?: string; closing?: string }[],
  ): Suggestion[] {
    const wanted = typed.replaceAll("*", "").trim().toLowerCase();
    const start = before.slice(0, before.length - typed.length);
    const position = (label: string): number => label.toLowerCase().indexOf(wanted);
    return options
      .filter((option) => position(option.label) >= 0)
      .sort((one, other) => Math.sign(position(one.label)) - Math.sign(position(other.label)))
      .slice(0, MAX_SUGGESTIONS)
      .map(({ label, note, insert = label, closing = "" }) => ({
        label,
        note,
        text: start + insert + closing + rest,
        caret: start.length + insert.length,
      }))
      .filter((suggestion) => suggestion.text !== text);
  }

  if (/\{[^}]*$/.test(before)) {
    const word = typedBy(/[^{,\s(!]*$/);
    const rest = after.replace(/^[^},\s)]*/, "");
    const closing = /^[^{]*\}/.test(rest) ? "" : "}";
    const [key, value] = word.split(/:(.*)/s);
    if (value !== undefined) {
      const values = tags.find((tag) => tag.key === key)?.values ?? [];
      return offer(
        value,
        rest,
        values.map((label) => ({ label, note: "value", closing })),
      );
    }
    const colon = /\bby\s*\{[^}]*$/.test(before) ? "" : ":";
    return offer(
      word,
      rest,
      tags.map((tag) => ({ label: tag.key, note: "tag", insert: tag.key + colon, closing })),
    );
  }
  if (/[})]\.\w*$/.test(before))
    return offer(
      typedBy(/\.\w*$/),
      after,
      MODIFIERS.map((label) => ({ label, note: "modifier" })),
    );
  if (/\}\s+b?y?$/.test(before))
    return offer(typedBy(/\w*$/), after, [{ label: "by", note: "group", insert: "by {", closing: "}" }]);
  if (/[})]\s*$/.test(before)) return [];
  const word = typedBy(/[\w.]*$/);
  if (/^\d/.test(word)) return [];
  const rest = after.replace(/^[\w.]*/, "");
  const aggregators = AGGREGATORS.map((label) => ({ label, note: "aggregator", insert: `${label}:` }));
  if (rest.startsWith(":")) return offer(word, rest.slice(1), aggregators);
  const aggregated = before.endsWith(`:${word}`);
  const names = metrics.map((metric) => ({
    label: metric.name,
    note: metric.type,
    insert: rest.startsWith("{") ? metric.name : aggregated ? `${metric.name}{*}` : defaultQuery(metric),
  }));
  return offer(word, rest, aggregated || !word ? names : [...aggregators, ...names]);
}

/** Filter the first metric of a query by a tag, instead of by another value of its key. */
export function filterBy(text: string, key: string, value: string): string {
  const tag = value ? `${key}:${value}` : key;
  return text.replace(/\{([^}]*)\}/, (_whole, inner: string) => {
    // Datadog does not accept commas beside AND, OR, NOT and IN.
    if (/(^|\s)(AND|OR|NOT|IN)\s/i.test(inner)) return `{(${inner}) AND ${tag}}`;
    const terms = inner.split(",").map((term) => term.trim());
    const others = terms.filter((term) => term && term !== "*" && term.split(":")[0] !== key);
    return `{${(terms.includes(tag) ? others : [...others, tag]).join(",") || "*"}}`;
  });
}

/** Add a tag to the groups of the first metric of a query, or remove it. */
export function groupBy(text: string, key: string): string {
  return text.replace(/\}(?:\s*by\s*\{([^}]*)\})?/, (_whole, inner: string | undefined) => {
    const keys = new Set(
      inner
        ?.split(",")
        .map((name) => name.trim())
        .filter(Boolean),
    );
    if (!keys.delete(key)) keys.add(key);
    return keys.size > 0 ? `} by {${[...keys].join(",")}}` : "}";
  });
}
