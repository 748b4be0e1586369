// Badges, times and rows of security incidents.
import type { JSX } from "preact";
import { exact, full, plural } from "../data/format.ts";
import { link } from "../data/router.ts";
import { Limited, type Look, SignBadge } from "../ui/parts.tsx";
import type { IncidentRow, Severity, Status, Technique, VerdictName } from "./types.ts";

export const SEVERITIES: Record<Severity, Look> = {
  critical: ["bad", "Critical", "▲"],
  high: ["warn", "High", "!"],
  medium: ["none", "Medium", "○"],
};
export const VERDICTS: Record<VerdictName, Look> = {
  attack: ["bad", "Attack", "▲"],
  expected: ["ok", "Expected", "✓"],
  "false-positive": ["none", "False positive", "○"],
};
/** Each status that does not notify: its name, why it does not, and what to do. */
export const SILENT: Partial<Record<Status, [string, string, string]>> = {
  shadow: [
    "Shadow",
    "It would have been raised, but the detector was still learning what is normal (by default, for the first 3 days of the logs), so nobody was notified.",
    "Examine it once: an attack that was already going on can pass for a habit.",
  ],
  "over-budget": [
    "Over budget",
    "Only a few incidents are raised each day, and this was not one, so nobody was notified. The budget was spent or kept for higher scores, or two incidents of that day were about the same action. It is considered again if its score grows by a quarter.",
    "Examine it if you have time, the most severe first. If such incidents should notify, raise the detector's --budget.",
  ],
  suppressed: [
    "Suppressed",
    "Feedback covers these actions, so nobody was notified. The score is the one without feedback.",
    "If they are no longer expected, revoke the feedback.",
  ],
};

/** A time in UTC, as in audit logs and in the detector's sentences. */
export function Utc({ at, date = true }: { at: number; date?: boolean }): JSX.Element {
  const text = full(at * 1000);
  return (
    <time class="nowrap" dateTime={text}>
      {text.slice(date ? 0 : 11, 19).replace("T", " ")}
    </time>
  );
}

export function TechniqueLink({ technique: { id, name } }: { technique: Technique }): JSX.Element {
  if (!/^T\d{4}(\.\d{3})?$/.test(id))
    return (
      <span>
        {id} {name}
      </span>
    );
  return (
    <a href={`https://attack.mitre.org/techniques/${id.replace(".", "/")}/`} target="_blank" rel="noreferrer">
      {id} {name}
    </a>
  );
}

export function StateBadges({ row }: { row: IncidentRow }): JSX.Element {
  const silent = SILENT[row.status];
  return (
    <span class="badges">
      <SignBadge
        look={row.triage && !row.open ? VERDICTS[row.triage.verdict] : ["odd", row.triage ? "Reopened" : "Open", "?"]}
      />
      {silent && (
        <span class="badge none" title={silent[1]}>
          {silent[0]}
        </span>
      )}
    </span>
  );
}

/** Rounded down, so that it stays within its severity. */
export function formatScore(score: number): string {
  return exact(Math.floor(score * 10) / 10, 1);
}

export function byScore(one: IncidentRow, other: IncidentRow): number {
  return other.score - one.score;
}

export function IncidentRows({ rows }: { rows: IncidentRow[] }): JSX.Element {
  return (
    <Limited items={rows} limit={100}>
      {(shown) => (
        <ul class="queue" data-rows>
          {shown.map((row) => (
            <li key={row.id}>
              <div>
                <SignBadge look={SEVERITIES[row.severity]} />
                <p class="muted score">score {formatScore(row.score)}</p>
              </div>
              <div class="what">
                <a class="strong" href={link(["security", row.id])}>
                  {row.title}
                </a>
                <p class="muted">
                  {[
                    row.id,
                    plural(row.event_count, "event"),
                    ...row.techniques.slice(0, 2).map(({ id, name }) => `${id} ${name}`),
                  ].join(" · ")}
                </p>
              </div>
              <div>
                <Utc at={row.start} /> <span class="muted">UTC</span>
              </div>
              <StateBadges row={row} />
            </li>
          ))}
        </ul>
      )}
    </Limited>
  );
}
