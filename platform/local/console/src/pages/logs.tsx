import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { clock, moment, plural } from "../data/format.ts";
import { usePaged } from "../data/paging.ts";
import { type Range, moments, rangeOf } from "../data/range.ts";
import { link, place, setQuery } from "../data/router.ts";
import type { Invalid } from "../data/search.ts";
import type { LogRow, LogsPage as Page } from "../data/types.ts";
import { Attributes } from "../trace/detail.tsx";
import { Choice, EnvChoice, Filters, ServiceChoice, TextFilter } from "../ui/filters.tsx";
import { LogText } from "../ui/log.tsx";
import { Empty, NextPage, Panel, ServiceName, Time, Waiting } from "../ui/parts.tsx";
import { RangePicker } from "../ui/range.tsx";
import { Results } from "../ui/search.tsx";
import { Heading } from "../ui/shell.tsx";

const LEVELS = ["debug", "info", "warning", "error", "critical"];
const PAGE = 200;

export function LogsPage(): JSX.Element {
  const query = place.value.query;
  const trace = query.get("trace_id");
  const range = rangeOf(query, 3600);
  const filters = Object.fromEntries(
    ["q", "env", "service", "level", "trace_id"].map((name) => [name, query.get(name)]),
  );
  // For a single trace, show its lines of any time.
  const bounds = (): { from?: number; to?: number } => (trace && !query.has("from") ? {} : moments(range));
  const question = JSON.stringify([filters, range]);
  const { live, rows, waiting, release, more, problem } = usePaged<Page & { invalid?: Invalid }, Page["logs"][number]>(
    question,
    {
      path: (before) => withQuery(`${LOCAL}/logs`, { ...filters, ...bounds(), before, limit: PAGE }),
      rows: (page) => page.logs,
      next: (page) => page.next,
      identity: (row) => row.id,
    },
  );
  return (
    <>
      <Heading title="Logs">
        <RangePicker range={range} />
      </Heading>
      <Filters label="Logs">
        <TextFilter name="q" label="Search" placeholder="words or key:value" wide />
        <EnvChoice />
        <ServiceChoice />
        <Choice
          name="level"
          label="Level"
          options={[["", "any"], ...LEVELS.map((each): [string, string] => [each, each])]}
        />
        <TextFilter name="trace_id" label="Trace ID" placeholder="any" />
      </Filters>
      {trace && (
        <p class="crumbs">
          Showing the lines of one trace. <a href={link(["traces", trace])}>Open the trace</a>
        </p>
      )}
      <Results
        live={live}
        question={question}
        facetsPath={() => withQuery(`${LOCAL}/facets/logs`, { ...filters, ...bounds() })}
        noun="line"
        example="@size:[10 TO 99]"
      >
        {(data) =>
          rows.length === 0 ? (
            <Panel>
              <Empty title="No log line matches the filter">Try a longer time range or fewer filters.</Empty>
              {query.has("level") && (
                <button type="button" class="more" onClick={() => setQuery({ level: null })}>
                  Show all levels
                </button>
              )}
            </Panel>
          ) : (
            <Panel>
              <Histogram page={data} range={range} />
              <Waiting count={waiting} release={release} />
              <ol class="logs" data-rows>
                {rows.map((row) => (
                  <Line key={row.id} row={row} />
                ))}
              </ol>
              <NextPage label="Older lines" more={more} problem={problem} />
            </Panel>
          )
        }
      </Results>
    </>
  );
}

function Line({ row }: { row: LogRow }): JSX.Element {
  const open = useSignal(false);
  return (
    <li class={open.value ? "open" : ""} {...(open.value ? { "data-open": true } : {})}>
      <div class="log-line">
        <button
          type="button"
          class="twist"
          aria-expanded={open.value}
          aria-label={`Attributes of the line of ${clock(row.at, true)}`}
          onClick={() => {
            open.value = !open.value;
          }}
        >
          <span aria-hidden="true">{open.value ? "▾" : "▸"}</span>
        </button>
        <Time at={row.at} ms />
        <span class={`level ${row.level}`}>{row.level}</span>
        <ServiceName name={row.service} />
        <span
          class="message"
          onClick={() => {
            if (!window.getSelection()?.toString()) open.value = !open.value;
          }}
        >
          <LogText log={row} />
        </span>
        {row.trace_id ? (
          <a class="to-trace" href={link(["traces", row.trace_id], { span: row.span_id })}>
            trace
          </a>
        ) : (
          <span />
        )}
      </div>
      {open.value && <Attributes values={row.attributes} />}
    </li>
  );
}

/** The number of lines and errors over time. A click on a bar selects its time range. */
function Histogram({ page, range }: { page: Page; range: Range }): JSX.Element | null {
  const bars = page.histogram;
  if (bars.length < 2) return null;
  const width = Math.min(...bars.slice(1).map(([at], index) => at - (bars[index]?.[0] ?? 0)));
  const bounds = moments(range);
  const first = bars[0]?.[0] ?? bounds.from;
  const last = (bars.at(-1)?.[0] ?? bounds.to) + width;
  const most = Math.max(...bars.map(([, count]) => count));
  const errors = bars.reduce((sum, [, , bad]) => sum + bad, 0);
  const all = bars.reduce((sum, [, count]) => sum + count, 0);
  const share = (at: number): string => `${((at - first) / (last - first)) * 100}%`;
  return (
    <div class="histogram">
      <p>
        {plural(all, "line")}, <span class={errors ? "bad-text" : ""}>{plural(errors, "error")}</span>
      </p>
      <div class="bars" aria-hidden="true">
        {bars.map(([at, count, bad]) => (
          <span
            key={at}
            title={`${moment(at)}: ${plural(count, "line")}, ${plural(bad, "error")}`}
            style={{
              left: share(at),
              width: `calc(${share(first + width)} - 1px)`,
              height: `${(count / most) * 100}%`,
            }}
            onClick={() => setQuery({ from: at, to: at + width, window: null })}
          >
            <i style={{ height: `${(bad / count) * 100}%` }} />
          </span>
        ))}
      </div>
      <div class="axis" aria-hidden="true">
        <span>{moment(first)}</span>
        <span>{moment(last)}</span>
      </div>
    </div>
  );
}
