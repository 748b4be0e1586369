// The status page, from the same data as its export (`sightline_local.web.status`).
import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { full } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { place } from "../data/router.ts";
import { availability } from "../journey/parts.tsx";
import { Legend } from "../journey/timeline.tsx";
import type { PublicState, Status } from "../journey/types.ts";
import { Choice, Filters, TextFilter } from "../ui/filters.tsx";
import { Empty, Limited, Loaded, type Look, Panel, SignBadge } from "../ui/parts.tsx";
import { Heading } from "../ui/shell.tsx";
import { NoJourneys } from "./journeys.tsx";

const STATES: Record<PublicState, Look> = {
  operational: ["ok", "Operational", "✓"],
  degraded: ["warn", "Degraded", "!"],
  down: ["bad", "Down", "▲"],
  unknown: ["none", "Unknown", "?"],
};
const KINDS = { good: "Available", mixed: "Partly unavailable", bad: "Unavailable", none: "No data" };

export function StatusPage(): JSX.Element {
  const query = Object.fromEntries(["title", "tag", "env", "days"].map((name) => [name, place.value.query.get(name)]));
  const path = withQuery(`${LOCAL}/status`, query);
  const file = withQuery(`${LOCAL}/status.html`, query);
  const live = useLive<Status>(path, () => path, 30_000);
  return (
    <>
      <Heading title="Status page" crumb={["Journeys", "#/journeys"]}>
        <a class="button primary" href={file} download="status.html">
          Export as HTML
        </a>
      </Heading>
      <Filters label="Status page">
        <TextFilter name="title" label="Title" placeholder="Service status" wide />
        <TextFilter name="tag" label="Tag" placeholder="any" />
        <TextFilter name="env" label="Environment" placeholder="any" />
        <Choice
          name="days"
          label="History"
          options={[
            ["1", "24 hours"],
            ["7", "7 days"],
            ["", "30 days"],
            ["90", "90 days"],
          ]}
        />
      </Filters>
      <Loaded live={live}>
        {(status) => (
          <Panel class="status">
            {status.journeys.length > 0 ? (
              <Preview status={status} />
            ) : query.tag || query.env ? (
              <Empty title="No journey matches the filter" />
            ) : (
              <NoJourneys />
            )}
          </Panel>
        )}
      </Loaded>
      <Panel title="Publish it" class="status">
        <p class="muted">
          The export is one file without scripts or requests. It has the names and figures above and nothing else. To
          keep a copy up to date, let a cron job fetch this URL, or run <code>sightline local status-page</code> with
          the same title and filters.
        </p>
        <pre class="code excerpt command">{location.origin + file}</pre>
      </Panel>
    </>
  );
}

function describeShare(share: number | null): string {
  return share === null ? "no data" : `${availability(share)} available`;
}

function Preview({ status }: { status: Status }): JSX.Element {
  const [tone, , sign] = STATES[status.state];
  const unit = status.days === 1 ? "hours" : "days";
  const nameBar = (at: number): string => {
    const start = full(status.first_bar + at * status.bar_ms);
    return status.days === 1 ? `${start.slice(0, 10)} ${start.slice(11, 16)} UTC` : start.slice(0, 10);
  };
  return (
    <>
      <h2>{status.title}</h2>
      <p class={`badge overall ${tone}`}>
        <span aria-hidden="true">{sign}</span> {status.headline}
      </p>
      <Limited items={status.journeys} limit={100}>
        {(shown) => (
          <ul class="systems">
            {shown.map(({ name, state, history, availability: share }) => (
              <li key={name}>
                <p>
                  <span class="strong">{name}</span> <SignBadge look={STATES[state]} />
                </p>
                <div
                  class="timeline"
                  role="img"
                  aria-label={`Failures in ${history.filter(([, bad]) => bad).length} of ${history.length} ${unit}`}
                >
                  {history.map(([good, bad], at) => (
                    <i
                      key={at}
                      class={bad ? (good ? "mixed" : "bad") : good ? "good" : "none"}
                      title={`${nameBar(at)}: ${describeShare(good + bad ? good / (good + bad) : null)}`}
                    />
                  ))}
                </div>
                <div class="timeline-axis">
                  <span>
                    {history.length} {unit} ago
                  </span>
                  <span>{describeShare(share)}</span>
                  <span>Now</span>
                </div>
              </li>
            ))}
          </ul>
        )}
      </Limited>
      <Legend kinds={KINDS} />
    </>
  );
}
