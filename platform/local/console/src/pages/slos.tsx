import type { JSX } from "preact";
import { LOCAL } from "../data/api.ts";
import { percent, plural } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { link, place } from "../data/router.ts";
import type { SloRow } from "../data/types.ts";
import { Filters, TextFilter } from "../ui/filters.tsx";
import { Badge, budgetTone, Empty, Limited, Loaded, Meter, Panel } from "../ui/parts.tsx";
import { Scroll } from "../ui/scroll.tsx";
import { Heading } from "../ui/shell.tsx";
import { coverage, isYoung, SloBadge } from "../ui/slo.tsx";

export function SlosPage(): JSX.Element {
  const live = useLive<{ slos: SloRow[] }>("slos", () => `${LOCAL}/slos`);
  const wanted = (place.value.query.get("q") ?? "").toLowerCase();
  const matches = (row: SloRow): boolean => [row.name, ...row.tags].join(" ").toLowerCase().includes(wanted);
  return (
    <>
      <Heading title="SLOs" />
      <Filters label="SLOs">
        <TextFilter name="q" label="Search" placeholder="name or tag" wide />
      </Filters>
      <Loaded live={live}>
        {(data) => (
          <Panel>
            <SloTable rows={data.slos.filter(matches)} limit={200} empty={data.slos.length === 0} />
          </Panel>
        )}
      </Loaded>
    </>
  );
}

/** All SLOs, those that page first, and then those with alerts and the least budget. */
export function SloTable({ rows, limit, empty }: { rows: SloRow[]; limit: number; empty: boolean }): JSX.Element {
  if (empty) {
    return (
      <Empty title="No SLOs yet">
        Run <code>sightline slo push FOLDER --project NAME</code> to add yours.
      </Empty>
    );
  }
  const urgent = (row: SloRow): number => (row.alerting.length > 0 ? -1000 : 0) + (row.budget_remaining ?? 500);
  if (rows.length === 0) return <Empty title="No SLO matches the filter" />;
  return (
    <Limited
      items={rows.toSorted((one, other) => +other.paging - +one.paging || urgent(one) - urgent(other))}
      limit={limit}
    >
      {(shown) => <Rows rows={shown} />}
    </Limited>
  );
}

function Rows({ rows }: { rows: SloRow[] }): JSX.Element {
  return (
    <Scroll label="SLOs">
      <table class="rows">
        <thead>
          <tr>
            <th scope="col">SLO</th>
            <th scope="col">State</th>
            <th scope="col" class="num wide-only">
              Target
            </th>
            <th scope="col" class="num">
              SLI
            </th>
            <th scope="col" class="num">
              Error budget left
            </th>
            <td class="wide-only" />
            <th scope="col">Firing alerts</th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={row.id}>
              <th scope="row">
                <a href={link(["slos", row.id])}>{row.name}</a>
              </th>
              <td>
                <SloBadge row={row} />
              </td>
              <td class="num wide-only">
                {percent(row.target, 3)} <span class="muted">/ {row.timeframe}</span>
              </td>
              <td class="num">{percent(row.sli, 3)}</td>
              <td class={`num ${row.budget_remaining !== null && row.budget_remaining <= 0 ? "bad-text" : ""}`}>
                {!isYoung(row) && percent(row.budget_remaining, 1)}
                {row.partial_data_s !== null && <div class="muted">only {coverage(row)}</div>}
              </td>
              <td class="wide-only meter-cell">
                {row.budget_remaining !== null && !isYoung(row) && (
                  <Meter
                    value={row.budget_remaining}
                    tone={budgetTone(row.budget_remaining)}
                    label={`${percent(row.budget_remaining, 1)} of the budget left`}
                  />
                )}
              </td>
              <td>
                {row.alerting.length > 0 ? (
                  <span title={row.alerting.join("\n")}>
                    <Badge state="ALERT" text={plural(row.alerting.length, "alert")} />
                  </span>
                ) : (
                  <span class="muted">none</span>
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </Scroll>
  );
}
