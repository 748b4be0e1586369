// Valid queries that show nothing, or something else than people expect.
import type { Metric, MetricTag } from "../data/types.ts";
import { findMetrics } from "./complete.ts";

/** Explain the first such mistake of a query; `tags` are those of its first metric, empty until they are loaded. */
export function explainMistake(query: string, metrics: Metric[], tags: MetricTag[]): string | undefined {
  const used = findMetrics(query);
  const unknown = used.find((name) => !metrics.some((metric) => metric.name === name.replace(/\.by_http_status$/, "")));
  if (unknown) return `No metric named ${unknown} has been received.`;
  const metric = metrics.find(({ name }) => name === used[0]);
  if (!metric || used.length > 1) return undefined;
  const groups = /\bby\s*\{([^}]*)\}/.exec(query)?.[1]?.match(/[^,\s]+/g) ?? [];
  const missing = groups.find((group) => group !== "*" && !tags.some((tag) => tag.key === group.toLowerCase()));
  if (missing && tags.length > 0) return `${metric.name} has no tag ${missing}.`;
  if (/(^|[\s(])p\d[\d.]*:/.test(query) && metric.type !== "distribution")
    return `Percentiles require a distribution; ${metric.name} is a ${metric.type}.`;
  if (metric.type === "rate" && !/\.as_(count|rate)\(/.test(query)) {
    return "This rate leaves out intervals without data. Add .as_count() for totals, or .as_rate() for the rate over all time.";
  }
  return undefined;
}
