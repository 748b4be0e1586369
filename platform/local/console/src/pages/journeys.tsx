import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { NONE, ago, exact, ms, plural } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { type Range, rangeOf, rangeQuery, windowQuery } from "../data/range.ts";
import { link, place } from "../data/router.ts";
import { Runbook, STATES, StateBadge, availability } from "../journey/parts.tsx";
import { Axis, Legend, Timeline } from "../journey/timeline.tsx";
import type { Journey, JourneyList } from "../journey/types.ts";
import { Choice, Filters, TextFilter } from "../ui/filters.tsx";
import { Empty, Limited, Loaded, Panel } from "../ui/parts.tsx";
import { RangePicker } from "../ui/range.tsx";
import { Heading } from "../ui/shell.tsx";

const ORDER = Object.keys(STATES);

export function JourneysPage(): JSX.Element {
  const range = rangeOf(place.value.query, 3600);
  const path = withQuery(`${LOCAL}/journeys`, windowQuery(range));
  const live = useLive<JourneyList>(path, () => path);
  const envs = [...new Set(live.data?.journeys.map((journey) => journey.env))].filter(Boolean).sort();
  return (
    <>
      <Heading title="Journeys">
        <a class="button" href="#/status">
          Status page
        </a>
        <RangePicker range={range} />
      </Heading>
      <Filters label="Journeys">
        <TextFilter name="q" label="Search" placeholder="name, tag, owner or location" wide />
        <Choice
          name="state"
          label="State"
          options={[
            ["", "any"],
            ...Object.entries(STATES).map(([key, [, word]]): [string, string] => [key, word.toLowerCase()]),
          ]}
        />
        {(envs.length > 1 || place.value.query.has("env")) && (
          <Choice
            name="env"
            label="Environment"
            options={[["", "any"], ...envs.map((env): [string, string] => [env, env])]}
          />
        )}
      </Filters>
      <Loaded live={live}>{(data) => <List data={data} range={range} showEnv={envs.length > 1} />}</Loaded>
    </>
  );
}

export function NoJourneys(): JSX.Element {
  return (
    <Empty title="No journey has run yet">
      Run them on their schedule with <code>sightline journeys serve</code>, or once with{" "}
      <code>sightline journeys run NAME --send</code>. Set <code>DD_HOST={location.origin}</code> for both.
    </Empty>
  );
}

function passes(journey: Journey): boolean {
  const query = place.value.query;
  const text = [
    journey.name,
    journey.summary,
    journey.kind,
    journey.owner,
    ...journey.tags,
    ...journey.locations.map((each) => each.name),
  ].join(" ");
  const equal = (name: "state" | "env"): boolean => !query.get(name) || query.get(name) === journey[name];
  return equal("state") && equal("env") && text.toLowerCase().includes((query.get("q") ?? "").toLowerCase());
}

function List({ data, range, showEnv }: { data: JourneyList; range: Range; showEnv: boolean }): JSX.Element {
  const rows = data.journeys
    .filter(passes)
    .toSorted((one, other) => ORDER.indexOf(one.state) - ORDER.indexOf(other.state));
  if (rows.length === 0)
    return (
      <Panel>{data.journeys.length === 0 ? <NoJourneys /> : <Empty title="No journey matches the filter" />}</Panel>
    );
  return (
    <Panel title={plural(rows.length, "journey or probe", "journeys and probes")} aside={<Legend />}>
      <div class="journey-row head" aria-hidden="true">
        <span>State now</span>
        <span>Name</span>
        <Axis period={data} />
        <span class="num">Availability</span>
        <span class="num">Median</span>
        <span>Owner</span>
      </div>
      <Limited items={rows} limit={100}>
        {(shown) => (
          <ul class="journeys">
            {shown.map((journey) => (
              <Row
                key={`${journey.name} ${journey.env}`}
                journey={journey}
                data={data}
                range={range}
                showEnv={showEnv}
              />
            ))}
          </ul>
        )}
      </Limited>
    </Panel>
  );
}

function Row({
  journey,
  data,
  range,
  showEnv,
}: {
  journey: Journey;
  data: JourneyList;
  range: Range;
  showEnv: boolean;
}): JSX.Element {
  const { name, env, state, last, good, bad } = journey;
  const places = journey.locations.map((each) =>
    each.state === state ? each.name : `${each.name} (${STATES[each.state][1].toLowerCase()})`,
  );
  const facts = [journey.kind !== "journey" && `${journey.kind} probe`, showEnv && env, places.join(", ")];
  return (
    <li class="journey-row">
      <div>
        <StateBadge state={state} />
        <a class="sub" href={link(["runs", last.run_id])}>
          last run {ago(last.at)} ago
        </a>
      </div>
      <div>
        <a class="strong" href={link(["journeys", name], { env, ...rangeQuery(range) })} title={journey.summary}>
          {name}
        </a>
        <span class="sub">{facts.filter(Boolean).join(" · ")}</span>
      </div>
      <Timeline
        bars={journey.timeline}
        period={data}
        pick={(from, to) => link(["journeys", name], { env, from, to })}
      />
      <div class="num">
        <span class="label">Availability </span>
        <span class={bad ? "bad-text" : ""}>{availability(journey.availability)}</span>
        <span class="sub">
          {exact(good)} of {plural(good + bad, "run")}
        </span>
        {journey.no_answer > 0 && <span class="sub">{exact(journey.no_answer)} without an answer</span>}
      </div>
      <div class="num">
        <span class="label">Median </span>
        {ms(journey.p50_ms)}
        <span class="sub">p95 {ms(journey.p95_ms)}</span>
      </div>
      <div>
        <span class="label">Owner </span>
        {journey.owner || <span class="muted">{NONE}</span>}
        {journey.runbook && (
          <span class="sub">
            <Runbook url={journey.runbook} label="Runbook" />
          </span>
        )}
      </div>
    </li>
  );
}
