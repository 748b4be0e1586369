// The metrics explorer: names, tags, and the chart of a query.
import type { JSX } from "preact";
import { LOCAL } from "../data/api.ts";
import { exact, plural } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { type Range, moments, rangeOf } from "../data/range.ts";
import { link, place, setQuery } from "../data/router.ts";
import { chooseInterval, labelOf, querySeries, queryUnit } from "../data/series.ts";
import type { Metric, MetricTag } from "../data/types.ts";
import { defaultQuery, filterBy, findMetrics, groupBy } from "../metrics/complete.ts";
import { QueryEditor, useTags } from "../metrics/editor.tsx";
import { explainMistake } from "../metrics/mistakes.ts";
import { LinkTraces, findScope } from "../trace/links.tsx";
import { Filters, TextFilter } from "../ui/filters.tsx";
import { GroupChart, type Timeseries } from "../ui/groups.tsx";
import { Empty, Limited, Loaded, Panel } from "../ui/parts.tsx";
import { RangePicker } from "../ui/range.tsx";
import { Heading } from "../ui/shell.tsx";

const run = (query: string): void => setQuery({ query });

export function MetricsPage(): JSX.Element {
  const range = rangeOf(place.value.query, 3600);
  const query = place.value.query.get("query") ?? "";
  const live = useLive<{ metrics: Metric[] }>("metrics", () => `${LOCAL}/metrics`, 15_000);
  const used = findMetrics(query);
  const tags = useTags(used[0]);
  return (
    <>
      <Heading title="Metrics">
        <RangePicker range={range} />
      </Heading>
      <Loaded live={live}>
        {({ metrics }) => {
          const first = metrics.find((metric) => metric.name === used[0]);
          const mistake = explainMistake(query, metrics, tags);
          const runTyped = (text: string): void =>
            run(metrics.filter((metric) => metric.name === text).map(defaultQuery)[0] ?? text);
          return (
            <div class="explorer">
              <div>
                <Panel>
                  <QueryEditor query={query} metrics={metrics} run={runTyped} />
                  {mistake && <p class="notice">{mistake}</p>}
                  {query ? (
                    <LinkTraces filter={findScope(query)}>
                      <Result query={query} range={range} />
                    </LinkTraces>
                  ) : (
                    <Empty title="Select a metric, or type a query">
                      Tab completes names, tags and values. Enter runs the query.
                    </Empty>
                  )}
                </Panel>
                {first && <Tags metric={first} tags={tags} query={query} />}
              </div>
              <Names metrics={metrics} current={first} />
            </div>
          );
        }}
      </Loaded>
    </>
  );
}

function Result({ query, range }: { query: string; range: Range }): JSX.Element {
  const live = useLive<Timeseries>(JSON.stringify([query, range]), async (signal) => {
    const question = { queries: [{ data_source: "metrics", query }], formulas: [], ...moments(range) };
    const interval = chooseInterval(question);
    const [found, unit] = await Promise.all([querySeries(question, interval, signal), queryUnit(query, signal)]);
    return {
      ...question,
      interval,
      series: found.map((series) => ({ ...series, unit, label: labelOf(series.tags) || "value" })),
    };
  });
  if (live.error?.status === 400)
    return (
      <div class="failed" role="alert">
        {live.error.message}
      </div>
    );
  return <Loaded live={live}>{(data) => <GroupChart label="Result of the query" data={data} height={280} />}</Loaded>;
}

function Tags({ metric, tags, query }: { metric: Metric; tags: MetricTag[]; query: string }): JSX.Element {
  return (
    <Panel
      title={`Tags of ${metric.name}`}
      aside={<span class="muted nowrap">{[metric.type, metric.unit].filter(Boolean).join(", ")}</span>}
    >
      <p class="muted">
        {metric.description} Select a tag to group by it, or a value to filter by it. Select it again to undo that.
      </p>
      <dl class="pairs metric-tags">
        {tags.map(({ key, values, count }) => (
          <div key={key}>
            <dt>
              <button type="button" aria-label={`Group by ${key}`} onClick={() => run(groupBy(query, key))}>
                {key}
              </button>
            </dt>
            <dd>
              <Limited items={values} limit={20}>
                {(shown) =>
                  shown.map((value) => (
                    <button
                      key={value}
                      type="button"
                      aria-label={`Filter by ${key}:${value}`}
                      onClick={() => run(filterBy(query, key, value))}
                    >
                      {value || "(no value)"}
                    </button>
                  ))
                }
              </Limited>
              {count > values.length && <span class="muted">{exact(count)} values in all</span>}
            </dd>
          </div>
        ))}
      </dl>
    </Panel>
  );
}

function Names({ metrics, current }: { metrics: Metric[]; current: Metric | undefined }): JSX.Element {
  const address = Object.fromEntries(place.value.query);
  const found = metrics.filter((metric) => metric.name.toLowerCase().includes(address.q?.toLowerCase() ?? ""));
  return (
    <Panel title={plural(found.length, "metric")}>
      <Filters label="Metrics">
        <TextFilter name="q" label="Search" placeholder="name of a metric" wide />
      </Filters>
      {metrics.length === 0 && (
        <Empty title="No metrics yet">Send them with DogStatsD, OpenTelemetry or Datadog's API.</Empty>
      )}
      <Limited items={found} limit={100}>
        {(shown) => (
          <ul class="metric-names">
            {shown.map((metric) => (
              <li key={metric.name}>
                <a
                  href={link(["metrics"], { ...address, query: defaultQuery(metric) })}
                  aria-current={metric === current}
                  onClick={() => window.scrollTo(0, 0)}
                >
                  {metric.name}
                </a>
                <span class="muted nowrap">{metric.type}</span>
              </li>
            ))}
          </ul>
        )}
      </Limited>
    </Panel>
  );
}
