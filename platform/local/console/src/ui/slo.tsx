// What is said of an SLO whose data covers only a part of its timeframe.
import type { JSX } from "preact";
import { period } from "../data/format.ts";
import type { SloRow } from "../data/types.ts";
import { Badge, Muted } from "./parts.tsx";

const DAY_S = 86_400;

/** With less than a day of data, a few bad minutes would be thousands of percent of the budget. */
export const isYoung = (row: SloRow): boolean => (row.partial_data_s ?? DAY_S) < DAY_S;

/** The time that the numbers are of: "30d", or "2 min of data". */
export function coverage({ partial_data_s: seconds, timeframe }: SloRow): string {
  if (seconds === null) return timeframe;
  const unit = [DAY_S, 3600, 60].find((size) => seconds >= 1.5 * size) ?? 1;
  return `${period(Math.round(seconds / unit) * unit)} of data`;
}

/** An alert comes first: a month's objective is still met in the first minutes of an outage. */
export function SloBadge({ row }: { row: SloRow }): JSX.Element {
  if (row.alerting.length > 0) {
    return (
      <>
        <Badge state={row.paging ? "ALERT" : "WARN"} text={row.paging ? "Paging" : "Alerting"} />{" "}
        <Muted muted={row.muted} />
        {row.state === "breached" && <small class="muted">&nbsp;breached</small>}
      </>
    );
  }
  if (row.not_evaluated) return <Badge state="NOT EVALUATED" />;
  return (
    <>
      <Badge state={row.state} />
      {row.partial_data_s !== null && <small class="muted">&nbsp;so&nbsp;far</small>}
    </>
  );
}
