// The runs of a journey, newest first.
import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { ms } from "../data/format.ts";
import { usePaged } from "../data/paging.ts";
import { type Range, moments } from "../data/range.ts";
import { link, place } from "../data/router.ts";
import { Choice, Filters } from "../ui/filters.tsx";
import { Empty, Loaded, NextPage, Panel, Time, Waiting } from "../ui/parts.tsx";
import { CAUSES, CauseBadge } from "./parts.tsx";
import type { Journey, RunRow } from "./types.ts";

const CAUSE_CHOICES: [string, string][] = [
  ["", "any"],
  ["failed,flaky,runner_fault,script_error", "not passed"],
  ...Object.entries(CAUSES).map(([cause, [, word]]): [string, string] => [cause, word.toLowerCase()]),
];

export function Runs({ journey, range }: { journey: Journey; range: Range }): JSX.Element {
  const query = place.value.query;
  const filters = { env: journey.env, cause: query.get("cause"), location: query.get("location") };
  const { live, rows, waiting, release, more, problem } = usePaged<{ runs: RunRow[]; next: string | null }, RunRow>(
    JSON.stringify([filters, range]),
    {
      path: (cursor) =>
        withQuery(`${LOCAL}/journeys/${encodeURIComponent(journey.name)}/runs`, {
          ...filters,
          ...moments(range),
          cursor,
          limit: 25,
        }),
      rows: (page) => page.runs,
      next: (page) => page.next,
      identity: (row) => row.run_id,
    },
  );
  return (
    <Panel title="Runs">
      <Filters label="Runs">
        <Choice name="cause" label="Cause" options={CAUSE_CHOICES} />
        <Choice
          name="location"
          label="Location"
          options={[["", "any"], ...journey.locations.map(({ name }): [string, string] => [name, name])]}
        />
      </Filters>
      <Loaded live={live}>
        {() =>
          rows.length === 0 ? (
            <Empty title="No run matches the filter">Try a longer time range or fewer filters.</Empty>
          ) : (
            <>
              <Waiting count={waiting} release={release} />
              <ol class="runs" data-rows>
                {rows.map((row) => (
                  <li key={row.run_id}>
                    <a href={link(["runs", row.run_id])}>
                      <Time at={row.at} />
                    </a>
                    <CauseBadge cause={row.cause} />
                    <span class="one-line">{row.location}</span>
                    <span class="num">{ms(row.duration_ms)}</span>
                    {row.error && (
                      <span class="one-line" title={row.error}>
                        {row.error}
                      </span>
                    )}
                  </li>
                ))}
              </ol>
              <NextPage label="Older runs" more={more} problem={problem} />
            </>
          )
        }
      </Loaded>
    </Panel>
  );
}
