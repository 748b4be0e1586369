// A list of monitors with their states.
import type { JSX } from "preact";
import { ago } from "../data/format.ts";
import { link } from "../data/router.ts";
import type { MonitorRow } from "../data/types.ts";
import { Badge, Limited, Muted, Tags } from "../ui/parts.tsx";
import { describeState } from "./sentence.ts";

// Monitors with long windows are evaluated less often.
const RECENT_MS = 30_000;

export function MonitorRows({ rows }: { rows: MonitorRow[] }): JSX.Element {
  return (
    <Limited items={rows} limit={100}>
      {(shown) => (
        <ul class="states">
          {shown.map((row) => (
            <li key={`${row.id} ${row.group}`}>
              <Badge state={row.state} />
              <div>
                <a href={link(["monitors", String(row.id)])}>{row.name}</a> <Muted muted={row.muted} />
                <Tags tags={row.group} />
              </div>
              <span>
                {describeState(row)}
                {row.at !== null && Date.now() - row.at > RECENT_MS && (
                  <span class="muted"> (evaluated {ago(row.at)} ago)</span>
                )}
              </span>
              <span class="muted">{row.since !== null && `for ${ago(row.since)}`}</span>
            </li>
          ))}
        </ul>
      )}
    </Limited>
  );
}
