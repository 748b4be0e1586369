import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { ago, exact, ms, period, plural } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { type Range, rangeOf, windowQuery } from "../data/range.ts";
import { link, place } from "../data/router.ts";
import type { MonitorRow } from "../data/types.ts";
import { Runbook, StateBadge, availability } from "../journey/parts.tsx";
import { Runs } from "../journey/runs.tsx";
import { Axis, Legend, Timeline } from "../journey/timeline.tsx";
import type { JourneyDetail } from "../journey/types.ts";
import { MonitorRows } from "../monitor/rows.tsx";
import { Chart, onGrid } from "../ui/chart.tsx";
import { Empty, Fact, Loaded, Panel, Tags } from "../ui/parts.tsx";
import type { Line } from "../ui/plot.ts";
import { RangePicker } from "../ui/range.tsx";
import { Heading } from "../ui/shell.tsx";

export function JourneyPage({ name }: { name: string }): JSX.Element {
  const range = rangeOf(place.value.query, 3600);
  const path = withQuery(`${LOCAL}/journeys/${encodeURIComponent(name)}`, {
    env: place.value.query.get("env"),
    ...windowQuery(range),
  });
  const live = useLive<JourneyDetail>(path, () => path);
  return (
    <>
      <Heading title={name} crumb={["Journeys", "#/journeys"]}>
        <RangePicker range={range} />
      </Heading>
      <Loaded live={live}>{(page) => <Detail page={page} range={range} />}</Loaded>
    </>
  );
}

function Detail({ page, range }: { page: JourneyDetail; range: Range }): JSX.Element {
  const { journey } = page;
  return (
    <>
      {journey.state === "stopped" && (
        <p class="notice spaced">
          Its runs have stopped: the last one was {ago(journey.last.at)} ago, and one is due every{" "}
          {period(journey.every_s)}. Check that <code>sightline journeys serve</code> is running and can reach this
          backend.
        </p>
      )}
      <Summary page={page} />
      <Panel title="Runs by location" aside={<Legend />}>
        <Locations page={page} />
      </Panel>
      <div class="halves">
        <Panel title="Duration">
          <Durations page={page} />
        </Panel>
        <Panel title="Monitors" class="narrow-states">
          <Monitors name={journey.name} env={journey.env} />
        </Panel>
      </div>
      <Runs journey={journey} range={range} />
      <Tags tags={journey.tags} />
    </>
  );
}

function Summary({ page }: { page: JourneyDetail }): JSX.Element {
  const { journey } = page;
  const query = Object.fromEntries(place.value.query);
  return (
    <div class="headline">
      <dl>
        <Fact name="State now">
          <StateBadge state={journey.state} />
        </Fact>
        <Fact name="Availability">
          <span class="big">{availability(journey.availability)}</span>
          <span class="muted">
            {exact(journey.good)} of {plural(journey.good + journey.bad, "run")}
          </span>
        </Fact>
        <Fact name="Flaky">{exact(journey.flaky)}</Fact>
        <Fact name="Without an answer">{exact(journey.no_answer)}</Fact>
        <Fact name="Duration">
          {ms(journey.p50_ms)} <span class="muted">p95 {ms(journey.p95_ms)}</span>
        </Fact>
        <Fact name="Schedule">every {period(journey.every_s)}</Fact>
        <Fact name="Environment">
          {page.envs.filter(Boolean).map((env) =>
            env === journey.env ? (
              <span key={env}>{env}</span>
            ) : (
              <a key={env} href={link(["journeys", journey.name], { ...query, env, location: null })}>
                {env}
              </a>
            ),
          )}
        </Fact>
        <Fact name="Owner">{journey.owner}</Fact>
        <Fact name="Runbook">{journey.runbook && <Runbook url={journey.runbook} />}</Fact>
      </dl>
      {journey.summary && <p class="muted">{journey.summary}</p>}
    </div>
  );
}

function Locations({ page }: { page: JourneyDetail }): JSX.Element {
  const { name, env, locations } = page.journey;
  return (
    <>
      <ul>
        {locations.map((each) => (
          <li key={each.name} class="location-row">
            <StateBadge state={each.state} />
            <div>
              <span class="strong">{each.name}</span>
              {each.last ? (
                <a class="sub" href={link(["runs", each.last.run_id])}>
                  last run {ago(each.last.at)} ago
                </a>
              ) : (
                <span class="sub">no runs</span>
              )}
            </div>
            <Timeline
              bars={each.timeline}
              period={page}
              pick={(from, to) => link(["journeys", name], { env, location: each.name, from, to })}
            />
            <span class={each.bad ? "num bad-text" : "num"}>{availability(each.availability)}</span>
          </li>
        ))}
      </ul>
      <div class="location-row head">
        <Axis period={page} />
      </div>
    </>
  );
}

function Durations({ page }: { page: JourneyDetail }): JSX.Element {
  const grid = (column: 1 | 2) =>
    onGrid(
      page.from / 1000,
      (page.to - 1) / 1000,
      page.bar_ms / 1000,
      page.durations.map((row) => [row[0], row[column]]),
    );
  const lines: Line[] = [
    { label: "p95", values: grid(2).values, colour: "--hue1", kind: "line" },
    { label: "median", values: grid(1).values, colour: "--accent", kind: "line" },
  ];
  return (
    <Chart
      label="Duration of runs with an answer"
      seconds={grid(1).seconds}
      until={page.to}
      lines={lines}
      show={ms}
      height={170}
    />
  );
}

function Monitors({ name, env }: { name: string; env: string }): JSX.Element {
  const live = useLive<{ monitors: MonitorRow[] }>("monitors", () => `${LOCAL}/monitors`);
  const isOwn = ({ tags }: MonitorRow): boolean =>
    tags.includes(`journey:${name}`) && (tags.includes(`env:${env}`) || !tags.some((tag) => tag.startsWith("env:")));
  return (
    <Loaded live={live}>
      {({ monitors }) =>
        monitors.some(isOwn) ? (
          <MonitorRows rows={monitors.filter(isOwn)} />
        ) : (
          <Empty title="No monitor has the tag of this journey">
            <code>sightline journeys monitors</code> creates them.
          </Empty>
        )
      }
    </Loaded>
  );
}
