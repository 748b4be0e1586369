import type { JSX } from "preact";
import { LOCAL } from "../data/api.ts";
import { plural } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { place } from "../data/router.ts";
import type { MonitorRow, State } from "../data/types.ts";
import { MonitorRows } from "../monitor/rows.tsx";
import { Choice, Filters, TextFilter } from "../ui/filters.tsx";
import { Badge, Empty, Fold, Limited, Loaded, Panel, ServiceName } from "../ui/parts.tsx";
import { Heading } from "../ui/shell.tsx";

const ORDER: State[] = ["ALERT", "WARN", "NOT EVALUATED", "NO DATA", "OK"];
const FEW = 15;

export function MonitorsPage(): JSX.Element {
  const live = useLive<{ monitors: MonitorRow[] }>("monitors", () => `${LOCAL}/monitors`);
  const state = place.value.query.get("state") ?? "";
  const wanted = (place.value.query.get("q") ?? "").toLowerCase();
  const passes = (row: MonitorRow): boolean =>
    // Parts are on the page of their composite monitor; a search finds them here too.
    (!row.is_part || wanted !== "") &&
    (!state || row.state === state) &&
    [row.name, row.reason, row.slo_name, row.service, ...row.tags].join(" ").toLowerCase().includes(wanted);
  return (
    <>
      <Heading title="Monitors" />
      <Filters label="Monitors">
        <TextFilter name="q" label="Search" placeholder="name, reason or tag" wide />
        <Choice
          name="state"
          label="State"
          options={[["", "any"], ...ORDER.map((each): [string, string] => [each, each.toLowerCase()])]}
        />
        <Choice
          name="by"
          label="Group by"
          options={[
            ["", "SLO or service"],
            ["service", "service"],
          ]}
        />
      </Filters>
      <Loaded live={live}>
        {(data) => (
          <Panel>
            {data.monitors.length === 0 ? (
              <Empty title="No monitors yet">Pushing SLOs also creates their burn-rate monitors.</Empty>
            ) : (
              <Groups rows={data.monitors.filter(passes)} filtered={!!(state || wanted)} />
            )}
          </Panel>
        )}
      </Loaded>
    </>
  );
}

/** Monitors by SLO, or else by service. Groups that need attention come first; they and muted ones are open. */
function Groups({ rows, filtered }: { rows: MonitorRow[]; filtered: boolean }): JSX.Element {
  if (rows.length === 0) return <Empty title="No monitor matches the filter" />;
  const sloOf = (row: MonitorRow): string | null => (place.value.query.get("by") === "service" ? null : row.slo_name);
  const sorted = rows.toSorted(
    (one, other) => ORDER.indexOf(one.state) - ORDER.indexOf(other.state) || one.name.localeCompare(other.name),
  );
  const groups = new Map<string, [MonitorRow, ...MonitorRow[]]>();
  for (const row of sorted) {
    const key = sloOf(row) ? `slo ${row.slo_id}` : `service ${row.service ?? ""}`;
    const members = groups.get(key);
    if (members) members.push(row);
    else groups.set(key, [row]);
  }
  return (
    <Limited items={[...groups]} limit={100}>
      {(shown) =>
        shown.map(([key, members]) => {
          const [worst] = members;
          const same = members.filter((row) => row.state === worst.state).length;
          const summary = (
            <>
              <Badge state={worst.state} />
              <b>
                {sloOf(worst) ? (
                  `SLO ${worst.slo_name}`
                ) : worst.service ? (
                  <ServiceName name={worst.service} />
                ) : (
                  "Without a service"
                )}
              </b>
              <span class="muted nowrap">
                {same < members.length && `${same} of `}
                {plural(members.length, "monitor")}
              </span>
            </>
          );
          return (
            <Fold
              key={key}
              class="fold monitor-group"
              summary={summary}
              open={
                filtered ||
                rows.length <= FEW ||
                !["OK", "NO DATA"].includes(worst.state) ||
                members.some((row) => row.muted)
              }
            >
              <MonitorRows rows={members} />
            </Fold>
          );
        })
      }
    </Limited>
  );
}
