// The endpoints of a service by their time and by what got slower, and the statements of a store.
import type { JSX } from "preact";
import { exact, ms, percent } from "../data/format.ts";
import { link } from "../data/router.ts";
import { failed, REQUESTS, serviceLink, Table } from "./table.tsx";
import type { EndpointRow, Neighbours, ServicePage } from "./types.ts";

const byTime = (one: { time_ms: number }, other: { time_ms: number }): number => other.time_ms - one.time_ms;
const riseOf = ({ slower }: EndpointRow): number => (slower ? slower.after_ms - slower.before_ms : 0);

function describeCut(shown: number, all: number): string | false {
  return shown < all && `The ${exact(shown)} of ${exact(all)} with the most time or errors`;
}

export function Endpoints({ page }: { page: ServicePage }): JSX.Element {
  const name = (row: EndpointRow): JSX.Element => <a href={serviceLink(page.service, row.resource)}>{row.resource}</a>;
  const slower = page.endpoints.filter((row) => row.slower).toSorted((one, other) => riseOf(other) - riseOf(one));
  return (
    <>
      {slower.length > 0 && (
        <Table
          title="Got slower"
          note="Medians"
          rows={slower}
          limit={10}
          stacks
          columns={{
            Endpoint: name,
            Before: (row) => ms(row.slower?.before_ms),
            Now: (row) => <b class="bad-text">{ms(row.slower?.after_ms)}</b>,
            Since: (row) => (row.slower?.version ? `version ${row.slower.version}` : "no new version"),
          }}
        />
      )}
      <Table
        title="Endpoints by total time"
        note={describeCut(page.endpoints.length, page.endpoint_count)}
        rows={page.endpoints}
        order={byTime}
        stacks
        columns={{
          Endpoint: name,
          Share: (row) => <b>{percent((100 * row.time_ms) / page.time_ms, 1)}</b>,
          "Total time": (row) => ms(row.time_ms),
          ...REQUESTS,
        }}
      />
    </>
  );
}

export function Statements({ page }: { page: Neighbours }): JSX.Element {
  const isStore = page.callers.some((edge) => edge.to_kind === "database");
  return (
    <Table
      title={`${isStore ? "Statements" : "Operations"} by total time`}
      note={describeCut(page.statements.length, page.statement_count)}
      rows={page.statements}
      order={byTime}
      stacks
      columns={{
        [isStore ? "Statement" : "Operation"]: (row) => (
          <>
            <a href={link(["traces", row.trace_id], { span: row.span_id })} title="Its worst call">
              <code>{row.statement}</code>
            </a>
            <div class="muted">from {row.callers.join(", ")}</div>
          </>
        ),
        "Total time": (row) => <b>{ms(row.time_ms)}</b>,
        Calls: (row) => exact(row.calls),
        Failed: (row) => failed(row.errors / row.calls),
        p95: (row) => ms(row.p95_ms),
      }}
    />
  );
}
