// A service over time: requests, errors and durations, also by version and endpoint; its errors, callers and dependencies.
import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { count, ms, percent, plural } from "../data/format.ts";
import { type Live, useLive } from "../data/live.ts";
import { rangeOf, rangeQuery, windowQuery } from "../data/range.ts";
import { link, place } from "../data/router.ts";
import { Endpoints, Statements } from "../service/endpoints.tsx";
import { Related } from "../service/related.tsx";
import { CALLS, linkTo, REQUESTS, Table } from "../service/table.tsx";
import type { Neighbours, ServicePage as Page } from "../service/types.ts";
import { LinkTraces } from "../trace/links.tsx";
import { Chart, onGrid } from "../ui/chart.tsx";
import { EnvChoice, Filters } from "../ui/filters.tsx";
import { Empty, Loaded, Panel, Time } from "../ui/parts.tsx";
import { RangePicker } from "../ui/range.tsx";
import { Heading } from "../ui/shell.tsx";

const MAX_VERSIONS = 50;

export function ServicePage({ id }: { id: string }): JSX.Element {
  const range = rangeOf(place.value.query, 3600);
  const env = place.value.query.get("env");
  const asked = withQuery("", { name: id, env, ...windowQuery(range) });
  const live = useLive<Page>(asked, () => `${LOCAL}/service${asked}`);
  const calls = useLive<Neighbours>(asked, () => `${LOCAL}/neighbours${asked}`);
  const unanswered = calls.data?.callers.reduce((sum, edge) => sum + edge.unanswered, 0) ?? 0;
  const among = { service: id, env, ...rangeQuery(range) };
  const asCallee = calls.data?.callers.find((edge) => edge.to_kind !== "service");
  return (
    <>
      <Heading title={asCallee?.to_title ?? id} crumb={["Services", "#/"]}>
        {!asCallee && (
          <a
            class="button primary"
            href={link(["investigation"], { service: id, env, from: place.value.query.get("from"), to: range.to })}
          >
            Investigate
          </a>
        )}
        <a class="button" href={link(["traces"], among)}>
          Traces
        </a>
        {!asCallee && (
          <a class="button" href={link(["logs"], among)}>
            Logs
          </a>
        )}
        <RangePicker range={range} />
      </Heading>
      <Filters label="Service">
        <EnvChoice />
      </Filters>
      <Related services={[id]} env={env} range={rangeQuery(range)} />
      {unanswered > 0 && (
        <p class="failed">
          {plural(unanswered, "call")} to {id} got no answer. Only its callers have counted them.
        </p>
      )}
      <Loaded live={live}>{(page) => <Detail page={page} calls={calls} />}</Loaded>
    </>
  );
}

function Callers({ edges }: { edges: Neighbours["callers"] }): JSX.Element {
  return <Table title="Callers" rows={edges} columns={{ Caller: linkTo("from"), ...CALLS }} />;
}

/** A store, a host, or a service that has sent no spans. */
function OnlyCalled({ neighbours }: { neighbours: Neighbours }): JSX.Element {
  return (
    <>
      {neighbours.statements.length > 0 ? (
        <Statements page={neighbours} />
      ) : (
        <Panel>
          {neighbours.callers.length > 0 ? (
            <Empty title="No spans of its own in this time range">It is known from its callers.</Empty>
          ) : (
            <Empty title="No requests in this time range">Try a longer time range.</Empty>
          )}
        </Panel>
      )}
      <Callers edges={neighbours.callers} />
    </>
  );
}

function Detail({ page, calls }: { page: Page; calls: Live<Neighbours> }): JSX.Element {
  if (page.points.length === 0) return <Loaded live={calls}>{(found) => <OnlyCalled neighbours={found} />}</Loaded>;
  return (
    <>
      <Charts page={page} />
      <Endpoints page={page} />
      <ErrorGroups page={page} />
      <Loaded live={calls}>
        {({ callers, dependencies }) => (
          <div class="halves">
            <Callers edges={callers} />
            <Dependencies edges={dependencies} wholeMs={page.time_ms} />
          </div>
        )}
      </Loaded>
      <Table
        title="Versions"
        note={page.versions.length === MAX_VERSIONS && `The newest ${MAX_VERSIONS}`}
        rows={page.versions}
        columns={{
          Version: (row) => row.version ?? "not set",
          ...REQUESTS,
          "First seen": (row) => <Time at={row.first_seen} />,
          "Last seen": (row) => <Time at={row.last_seen} />,
        }}
      />
    </>
  );
}

function Charts({ page }: { page: Page }): JSX.Element {
  const since = page.now - page.window_s * 1000;
  const end = Math.floor(page.now / 1000) - 1;
  const column = (pick: (point: Page["points"][number]) => number): (number | null)[] =>
    onGrid(
      since / 1000,
      end,
      page.width_s,
      page.points.map((point) => [point[0], pick(point)]),
    ).values;
  const { seconds } = onGrid(since / 1000, end, page.width_s, []);
  const failed = column((point) => point[2]);
  const markers = page.deployments.map(({ at, version, source }) => ({
    at,
    label: `${source === "dora" ? "deployment" : "version"} ${version ?? ""}`,
  }));
  const filter = { service: page.service, env: place.value.query.get("env") };
  return (
    <div class="thirds">
      <Panel title="Requests">
        <LinkTraces filter={filter}>
          <Chart
            label="Requests"
            seconds={seconds}
            since={since}
            until={page.now}
            markers={markers}
            lines={[
              {
                label: "failed",
                values: column((point) => point[1]),
                colour: "--bad-fill",
                kind: "bars",
                told: failed,
                addsUp: true,
              },
              {
                label: "succeeded",
                values: column((point) => point[1] - point[2]),
                colour: "--hue9",
                kind: "bars",
                addsUp: true,
              },
            ]}
            show={count}
            least={1}
          />
        </LinkTraces>
      </Panel>
      <Panel title="Errors">
        <LinkTraces filter={{ ...filter, error: true }}>
          <Chart
            label="Errors"
            seconds={seconds}
            since={since}
            until={page.now}
            markers={markers}
            lines={[
              {
                label: "failed",
                values: column((point) => (100 * point[2]) / point[1]),
                colour: "--bad-fill",
                kind: "line",
              },
            ]}
            show={(value) => percent(value, 1)}
            least={1}
          />
        </LinkTraces>
      </Panel>
      <Panel title="Durations">
        <LinkTraces filter={filter}>
          <Chart
            label="Durations"
            seconds={seconds}
            since={since}
            until={page.now}
            markers={markers}
            lines={[
              { label: "p50", values: column((point) => point[3]), colour: "--hue9", kind: "line" },
              { label: "p95", values: column((point) => point[4]), colour: "--hue0", kind: "line" },
              { label: "p99", values: column((point) => point[5]), colour: "--hue3", kind: "line" },
            ]}
            show={ms}
          />
        </LinkTraces>
      </Panel>
    </div>
  );
}

function ErrorGroups({ page }: { page: Page }): JSX.Element {
  return (
    <Table
      title="Error groups"
      note={page.more_error_groups && `The ${page.error_groups.length} most frequent`}
      rows={page.error_groups}
      columns={{
        "Newest example": (row) => (
          <>
            <a href={link(["traces", row.trace_id], { span: row.span_id })}>{row.error}</a>
            <div class="muted clip">{row.resource}</div>
          </>
        ),
        Traces: (row) => count(row.traces),
        First: (row) => <Time at={row.first} />,
        Last: (row) => <Time at={row.last} />,
      }}
    />
  );
}

function Dependencies({ edges, wholeMs }: { edges: Neighbours["dependencies"]; wholeMs: number }): JSX.Element {
  const share = (time: number): string => percent((100 * time) / wholeMs, 1);
  const waited = edges.reduce((sum, edge) => sum + edge.time_ms, 0);
  return (
    <Table
      title="Time by dependency"
      note={`${share(Math.max(wholeMs - waited, 0))} in the service itself`}
      rows={edges}
      columns={{ Dependency: linkTo("to"), Time: (edge) => <b>{share(edge.time_ms)}</b>, ...CALLS }}
    />
  );
}
