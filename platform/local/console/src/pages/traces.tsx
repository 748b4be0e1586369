import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { clock, ms, plural } from "../data/format.ts";
import { usePaged } from "../data/paging.ts";
import { moments, rangeOf } from "../data/range.ts";
import { link, place, setQuery } from "../data/router.ts";
import type { Invalid } from "../data/search.ts";
import type { TraceRow } from "../data/types.ts";
import { Choice, EnvChoice, Filters, ServiceChoice, TextFilter } from "../ui/filters.tsx";
import { Empty, NextPage, Panel, ServiceName, Time, Waiting } from "../ui/parts.tsx";
import { Scroll } from "../ui/scroll.tsx";
import { RangePicker } from "../ui/range.tsx";
import { Results } from "../ui/search.tsx";
import { Heading } from "../ui/shell.tsx";

const FILTERS = ["q", "env", "service", "route", "status", "error", "min_ms", "traffic", "sort"];

export function TracesPage(): JSX.Element {
  const query = place.value.query;
  const range = rangeOf(query, 3600);
  const filters = Object.fromEntries(FILTERS.map((name) => [name, query.get(name)]));
  const question = JSON.stringify([filters, range]);
  const { live, rows, waiting, release, more, problem } = usePaged<
    { traces: TraceRow[]; next: string | null; invalid?: Invalid },
    TraceRow
  >(question, {
    path: (cursor) => withQuery(`${LOCAL}/traces`, { ...filters, ...moments(range), cursor, limit: 100 }),
    rows: (page) => page.traces,
    next: (page) => page.next,
    identity: (row) => row.trace_id,
  });
  const byDuration = query.get("sort") === "duration";
  return (
    <>
      <Heading title="Traces">
        <RangePicker range={range} />
      </Heading>
      <Filters label="Traces">
        <TextFilter name="q" label="Search" placeholder="trace ID, words or key:value" wide />
        <EnvChoice />
        <ServiceChoice />
        <TextFilter name="route" label="Route" placeholder="/v1/orders" />
        <Choice
          name="error"
          label="Outcome"
          options={[
            ["", "any"],
            ["true", "failed"],
            ["false", "succeeded"],
          ]}
        />
        <TextFilter name="min_ms" label="Minimum duration, ms" placeholder="0" number />
        <Choice
          name="traffic"
          label="Traffic"
          options={[
            ["", "any"],
            ["customer", "customer"],
            ["synthetic", "synthetic"],
            ["load", "load"],
          ]}
        />
      </Filters>
      <Results
        live={live}
        question={question}
        facetsPath={() => withQuery(`${LOCAL}/facets/traces`, { ...filters, ...moments(range) })}
        noun="span"
        example="@duration:>250ms"
      >
        {() =>
          rows.length === 0 ? (
            <Panel>
              <Empty title="No trace matches the filter">Try a longer time range or fewer filters.</Empty>
              {query.has("error") && (
                <button type="button" class="more" onClick={() => setQuery({ error: null })}>
                  Show all outcomes
                </button>
              )}
            </Panel>
          ) : (
            <Panel
              title={
                more
                  ? `The ${byDuration ? "longest" : "newest"} ${plural(rows.length, "trace")}`
                  : plural(rows.length, "trace")
              }
            >
              <Waiting count={waiting} release={release} />
              <Scatter rows={rows} />
              <Rows rows={rows} byDuration={byDuration} />
              <NextPage label={byDuration ? "Shorter traces" : "Older traces"} more={more} problem={problem} />
            </Panel>
          )
        }
      </Results>
    </>
  );
}

/** Traces by start and duration; the table below has the same data. */
function Scatter({ rows }: { rows: TraceRow[] }): JSX.Element {
  const times = rows.map((row) => row.start);
  const first = Math.min(...times);
  const spread = Math.max(Math.max(...times) - first, 60_000);
  // Durations differ by powers of ten: the axis is logarithmic.
  const log = (value: number): number => Math.log10(Math.max(value, 0.01));
  const durations = rows.map((row) => log(row.duration_ms));
  const low = Math.min(...durations);
  const high = Math.max(...durations, low + 0.3);
  return (
    <div class="scatter" aria-hidden="true">
      <span class="most">{ms(10 ** high)}</span>
      <span class="least">{ms(10 ** low)}</span>
      <div class="dots">
        {rows.map((row) => (
          // biome-ignore lint/a11y/useAnchorContent: the chart is hidden from screen readers, and the table has the links
          <a
            key={row.trace_id}
            href={link(["traces", row.trace_id])}
            tabIndex={-1}
            class={row.error ? "error" : ""}
            title={`${clock(row.start)} ${row.resource} ${ms(row.duration_ms)}`}
            style={{
              left: `${((row.start - first) / spread) * 100}%`,
              bottom: `${((log(row.duration_ms) - low) / (high - low)) * 100}%`,
            }}
          />
        ))}
      </div>
      <span class="from">{clock(first)}</span>
      <span class="to">{clock(first + spread)}</span>
    </div>
  );
}

function SortHeader(props: { label: string; sort: string | null; active: boolean; class?: string }): JSX.Element {
  return (
    <th scope="col" class={props.class} aria-sort={props.active ? "descending" : "none"}>
      <button type="button" class="sort" onClick={() => setQuery({ sort: props.sort })}>
        {props.label} <span aria-hidden="true">{props.active ? "↓" : "↕"}</span>
      </button>
    </th>
  );
}

function Rows({ rows, byDuration }: { rows: TraceRow[]; byDuration: boolean }): JSX.Element {
  return (
    <Scroll label="Traces">
      <table class="rows traces" data-rows>
        <thead>
          <tr>
            <SortHeader label="Started" sort={null} active={!byDuration} />
            <th scope="col">Request</th>
            <th scope="col">Outcome</th>
            <SortHeader label="Duration" sort="duration" active={byDuration} class="num" />
            <th scope="col" class="num wide-only">
              Spans
            </th>
            <th scope="col" class="wide-only">
              Services
            </th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={row.trace_id}>
              <td class="nowrap">
                <Time at={row.start} />
              </td>
              <th scope="row" class="clip">
                <a href={link(["traces", row.trace_id])}>
                  <ServiceName name={row.root_service} /> <span class="resource">{row.resource}</span>
                </a>
              </th>
              <td class="nowrap">
                <Outcome row={row} />
              </td>
              <td class="num nowrap">{ms(row.duration_ms)}</td>
              <td class="num wide-only">{row.spans.toLocaleString("en-US")}</td>
              <td class="wide-only muted clip">{row.services.join(", ")}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Scroll>
  );
}

function Outcome({ row }: { row: TraceRow }): JSX.Element {
  const status = row.status_code === null ? "" : ` ${row.status_code}`;
  const note = row.outcome_of ? `in ${row.outcome_of}` : !row.error && row.has_errors && "with an inner error";
  return (
    <>
      {row.error ? <span class="bad-text">▲ error{status}</span> : <span class="muted">ok{status}</span>}
      {note && <span class="muted outcome-note"> {note}</span>}
      {row.fault && (
        <span class="fault" title="Injected fault">
          {row.fault}
        </span>
      )}
    </>
  );
}
