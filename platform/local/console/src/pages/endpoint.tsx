// Where the time of one endpoint goes, and how that differs between versions and for its slowest requests.
import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { exact, ms } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { rangeOf, rangeQuery, windowQuery } from "../data/range.ts";
import { link, place } from "../data/router.ts";
import { resourceTerm } from "../data/search.ts";
import { Division, Parts, SideBySide, chooseColours } from "../endpoint/parts.tsx";
import type { Analysis, Version } from "../endpoint/types.ts";
import { failed } from "../service/table.tsx";
import { Choice, EnvChoice, Filters } from "../ui/filters.tsx";
import { Empty, Fact, Loaded, Panel, Quoted } from "../ui/parts.tsx";
import { RangePicker } from "../ui/range.tsx";
import { Heading } from "../ui/shell.tsx";

const EVERY_MS = 15_000;
const nameVersion = ({ name }: Version): string => (name === null ? "No version" : `Version ${name}`);

export function EndpointPage({ service, name }: { service: string; name: string }): JSX.Element {
  const { query } = place.value;
  const range = rangeOf(query, 3600);
  const scope = { env: query.get("env"), ...rangeQuery(range) };
  const chosen = { version: query.get("version"), baseline: query.get("baseline") };
  const path = withQuery(`${LOCAL}/endpoint`, { service, name, ...scope, ...chosen, ...windowQuery(range) });
  const live = useLive<{ analysis: Analysis | null }>(path, () => path, EVERY_MS);
  const versions = (live.data?.analysis?.versions ?? []).map(({ name }): [string, string] => [
    name ?? "none",
    name ?? "none",
  ]);
  return (
    <>
      <Heading title={name} crumb={[service, link(["services", service], scope)]}>
        <a class="button" href={link(["traces"], { service, q: resourceTerm(name), ...scope })}>
          Traces
        </a>
        <RangePicker range={range} />
      </Heading>
      <Filters label="Endpoint">
        <EnvChoice />
        {(versions.length > 1 || chosen.version || chosen.baseline) && (
          <>
            <Choice name="version" label="Version" options={[["", "running"], ...versions]} />
            <Choice name="baseline" label="Compared with" options={[["", "previous"], ...versions]} />
          </>
        )}
      </Filters>
      <Loaded live={live}>
        {({ analysis }) =>
          analysis ? (
            <Answer analysis={analysis} />
          ) : (
            <Panel>
              <Empty title="No requests in this time range">Try a longer time range.</Empty>
            </Panel>
          )
        }
      </Loaded>
    </>
  );
}

function Answer({ analysis }: { analysis: Analysis }): JSX.Element {
  const { version, baseline, release, slowest } = analysis;
  const colour = chooseColours(analysis);
  return (
    <>
      <Panel class="answer">
        {analysis.summary.map((sentence) => (
          <p key={sentence}>
            <Quoted text={sentence} />
          </p>
        ))}
        <Division parts={analysis.parts} colour={colour} />
        <dl>
          <Fact name="Version">{version.name}</Fact>
          <Fact name="Requests">{exact(version.requests)}</Fact>
          <Fact name="Errors">{failed(version.errors / version.requests)}</Fact>
          <Fact name="Mean">{ms(version.total_ms / version.requests)}</Fact>
          <Fact name="p50">{ms(version.p50_ms)}</Fact>
          <Fact name="p95">{ms(version.p95_ms)}</Fact>
          <Fact name="Parts estimated from">
            {analysis.analysed < version.requests && `${exact(analysis.analysed)} requests`}
          </Fact>
        </dl>
      </Panel>
      <Parts parts={analysis.parts} colour={colour} />
      {release && baseline && (
        <SideBySide
          title="Version beside version"
          names={[nameVersion(baseline), nameVersion(version)]}
          contrast={release}
          colour={colour}
        />
      )}
      {slowest && (
        <SideBySide
          title="The slowest 5 % beside the middle half"
          names={["Usual", "Slowest"]}
          contrast={slowest}
          colour={colour}
        />
      )}
    </>
  );
}
