import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { exact, plural } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { link, place } from "../data/router.ts";
import { FeedbackList } from "../security/feedback.tsx";
import { IncidentRows, byScore, SILENT } from "../security/parts.tsx";
import type { Feedback, IncidentRow } from "../security/types.ts";
import { Choice, Filters, TextFilter } from "../ui/filters.tsx";
import { Empty, Fact, Fold, Loaded, Panel } from "../ui/parts.tsx";
import { Heading } from "../ui/shell.tsx";

const OTHERS = Object.entries(SILENT).map(([status, [name]]): [string, string] => [status, name.toLowerCase()]);

export function SecurityPage(): JSX.Element {
  const changes = useSignal(0);
  const path = withQuery(`${LOCAL}/security/incidents`, { q: place.value.query.get("q") });
  const live = useLive<{ incidents: IncidentRow[] }>(path, () => path);
  const feedback = useLive<{ feedback: Feedback[] }>(`feedback ${changes.value}`, () => `${LOCAL}/security/feedback`);
  return (
    <>
      <Heading title="Security" />
      <Filters label="Incidents">
        <TextFilter name="q" label="Search" placeholder="actor, address, resource, action, technique or ID" wide />
        <Choice
          name="verdict"
          label="Verdict"
          options={[
            ["", "open"],
            ["attack", "attack"],
            ["expected", "expected"],
            ["false-positive", "false positive"],
            ["any", "any"],
          ]}
        />
        <Choice name="status" label="Status" options={[["", "raised"], ...OTHERS, ["any", "any"]]} />
      </Filters>
      <Loaded live={live}>{({ incidents }) => <Queue incidents={incidents} />}</Loaded>
      <FeedbackList entries={feedback.data?.feedback ?? []} done={() => (changes.value += 1)} />
    </>
  );
}

function passes(row: IncidentRow): boolean {
  const query = place.value.query;
  const verdict = row.open ? "" : row.triage?.verdict;
  return (
    [row.status, "any"].includes(query.get("status") || "raised") &&
    [verdict, "any"].includes(query.get("verdict") ?? "")
  );
}

/** Links to what the default filter hides, but somebody may have to look at. */
function Others({ incidents }: { incidents: IncidentRow[] }): JSX.Element {
  const q = place.value.query.get("q");
  const attacks = incidents.filter((row) => row.triage?.verdict === "attack").length;
  return (
    <span class="badges">
      {attacks > 0 && (
        <a class="button" href={link(["security"], { q, verdict: "attack", status: "any" })}>
          Attacks: {exact(attacks)}
        </a>
      )}
      {Object.entries(SILENT).map(([status, [name, why]]) => {
        const open = incidents.filter((row) => row.open && row.status === status);
        const critical = open.filter((row) => row.severity === "critical").length;
        return (
          open.length > 0 && (
            <a key={status} class="button" title={why} href={link(["security"], { q, status })}>
              {name}: {exact(open.length)} {critical > 0 && <span class="bad-text">({exact(critical)} critical)</span>}
            </a>
          )
        );
      })}
    </span>
  );
}

function Statuses(): JSX.Element {
  return (
    <Fold summary="What the statuses mean" open={(place.value.query.get("status") || "raised") !== "raised"}>
      <dl class="pairs statuses">
        <Fact name="Raised">
          It has a grave action, or got a part of the day's budget of incidents. Only this status notifies.
        </Fact>
        {Object.values(SILENT).map(([name, why, advice]) => (
          <Fact key={name} name={name}>
            {why} {advice}
          </Fact>
        ))}
      </dl>
    </Fold>
  );
}

function Queue({ incidents }: { incidents: IncidentRow[] }): JSX.Element {
  if (incidents.length === 0 && !place.value.query.get("q")) {
    return (
      <Panel>
        <Empty title="No security incidents yet">
          Send them with <code>sightline secops watch LOGS --console {location.origin}</code>.
        </Empty>
      </Panel>
    );
  }
  const rows = incidents.filter(passes).toSorted(byScore);
  return (
    <Panel title={plural(rows.length, "incident")} aside={<Others incidents={incidents} />}>
      <Statuses />
      {rows.length === 0 ? <Empty title="No incident matches the filter" /> : <IncidentRows rows={rows} />}
    </Panel>
  );
}
