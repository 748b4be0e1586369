// A service over time: requests, errors and durations, also by operation.
import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { hue } from "../data/contents.ts";
import { count, ms, percent, ratio } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { type Range, rangeOf, rangeQuery, windowQuery } from "../data/range.ts";
import { link, place } from "../data/router.ts";
import type { ServicePage as Page } from "../data/types.ts";
import { Chart, onGrid } from "../ui/chart.tsx";
import { Empty, errorTone, Loaded, Panel } from "../ui/parts.tsx";
import { Scroll } from "../ui/scroll.tsx";
import { RangePicker } from "../ui/range.tsx";
import { Heading } from "../ui/shell.tsx";

export function ServicePage({ id }: { id: string }): JSX.Element {
  const range = rangeOf(place.value.query, 3600);
  const path = withQuery(`${LOCAL}/service`, { name: id, ...windowQuery(range) });
  const live = useLive<Page>(path, () => path);
  const among = { service: id, ...rangeQuery(range) };
  return (
    <>
      <Heading title={id} crumb={["Services", "#/"]}>
        <a class="button" href={link(["traces"], among)}>
          Traces
        </a>
        <a class="button" href={link(["logs"], among)}>
          Logs
        </a>
        <RangePicker range={range} />
      </Heading>
      <Loaded live={live}>
        {(page) =>
          page.points.length === 0 ? (
            <Panel>
              <Empty title="No requests in this time range">Try a longer time range.</Empty>
            </Panel>
          ) : (
            <>
              <Charts page={page} />
              <Panel title="Operations">
                <Operations page={page} range={range} />
              </Panel>
            </>
          )
        }
      </Loaded>
    </>
  );
}

function Charts({ page }: { page: Page }): JSX.Element {
  const end = Math.floor(page.now / 1000) - 1;
  const column = (pick: (point: Page["points"][number]) => number): (number | null)[] =>
    onGrid(end - page.window_s, end, page.width_s, page.points.map((point) => [point[0], pick(point)])).values;
  const { seconds } = onGrid(end - page.window_s, end, page.width_s, []);
  const failed = column((point) => point[2]);
  const open = (second: number, error: boolean): void => {
    const [from, to] = [second * 1000, (second + page.width_s) * 1000];
    location.hash = link(["traces"], { service: page.service, error, from, to });
  };
  return (
    <div class="thirds">
      <Panel title="Requests">
        <Chart
          label="Requests"
          seconds={seconds}
          until={page.now}
          lines={[
            { label: "failed", values: column((point) => point[1]), colour: "--bad-fill", kind: "bars", told: failed },
            { label: "succeeded", values: column((point) => point[1] - point[2]), colour: `--hue${hue(page.service)}`, kind: "bars" },
          ]}
          show={count}
          least={1}
          onPick={(second) => open(second, false)}
        />
      </Panel>
      <Panel title="Errors">
        <Chart
          label="Errors"
          seconds={seconds}
          until={page.now}
          lines={[{ label: "failed", values: column((point) => (100 * point[2]) / point[1]), colour: "--bad-fill", kind: "line" }]}
          show={(value) => percent(value, 1)}
          least={1}
          onPick={(second) => open(second, true)}
        />
      </Panel>
      <Panel title="Durations">
        <Chart
          label="Durations"
          seconds={seconds}
          until={page.now}
          lines={[
            { label: "p50", values: column((point) => point[3]), colour: "--hue9", kind: "line" },
            { label: "p95", values: column((point) => point[4]), colour: "--hue0", kind: "line" },
            { label: "p99", values: column((point) => point[5]), colour: "--hue3", kind: "line" },
          ]}
          show={ms}
          onPick={(second) => open(second, false)}
        />
      </Panel>
    </div>
  );
}

function Operations({ page, range }: { page: Page; range: Range }): JSX.Element {
  return (
    <Scroll label="Operations">
      <table class="rows">
        <thead>
          <tr>
            <th scope="col">Operation</th>
            <th scope="col" class="num">
              Requests
            </th>
            <th scope="col" class="num">
              Errors
            </th>
            <th scope="col" class="num">
              p50
            </th>
            <th scope="col" class="num">
              p95
            </th>
          </tr>
        </thead>
        <tbody>
          {page.resources.map((row) => (
            <tr key={row.resource}>
              <th scope="row" class="wrap">
                <a href={link(["traces"], { service: page.service, q: row.resource, ...rangeQuery(range) })}>{row.resource}</a>
              </th>
              <td class="num">{count(row.requests)}</td>
              <td class={`num ${errorTone(row.errors / row.requests)}`}>{ratio(row.errors / row.requests)}</td>
              <td class="num">{ms(row.p50_ms)}</td>
              <td class="num">{ms(row.p95_ms)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Scroll>
  );
}
