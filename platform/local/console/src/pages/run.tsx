import type { JSX } from "preact";
import { LOCAL } from "../data/api.ts";
import { exact, moment, ms } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { link } from "../data/router.ts";
import { Evidence } from "../journey/evidence.tsx";
import { FailingService } from "../journey/origin.tsx";
import { CauseBadge, Runbook } from "../journey/parts.tsx";
import { Steps } from "../journey/steps.tsx";
import type { RunCause, RunPage as Page } from "../journey/types.ts";
import { Fact, Loaded, Panel, Time } from "../ui/parts.tsx";
import { Heading } from "../ui/shell.tsx";

const YOUNG_MS = 900_000;
const MEANINGS: Record<RunCause, string> = {
  passed: "The target did what was expected.",
  flaky:
    "The first try failed without an error answer from the target, and the second one passed. The run counts as good.",
  failed: "The target failed.",
  runner_fault: "The runner failed, which says nothing about the target. The run does not count for the availability.",
  script_error:
    "The journey's own code failed, which says nothing about the target. The run does not count for the availability.",
};
const REASONS = new Map([
  ["status", "The target answered with an error status."],
  [
    "refusal",
    "The target did not answer: its name is unknown, the connection was refused or reset, or its certificate is invalid.",
  ],
  ["cors", "The browser blocked a request, because the target's CORS policy does not allow it."],
  ["content", "The target answered, but the expected content was wrong or missing."],
  ["slowness", "The target was too slow."],
]);

/** Evidence, spans and logs may arrive after the run's record. */
function again(page: Page | null): number {
  return page === null || Date.now() - page.run.at < YOUNG_MS ? 5000 : 0;
}

export function RunPage({ id }: { id: string }): JSX.Element {
  const live = useLive<Page>(`run ${id}`, () => `${LOCAL}/runs/${encodeURIComponent(id)}`, again);
  const run = live.data?.run;
  const trace = live.data?.traced && live.data.details?.trace_id;
  return (
    <>
      <Heading
        title={run ? `Run at ${moment(run.at)}` : "Run"}
        crumb={run ? [run.journey, link(["journeys", run.journey], { env: run.env })] : ["Journeys", "#/journeys"]}
      >
        {trace && (
          <a class="button" href={link(["traces", trace])}>
            Trace of the run
          </a>
        )}
      </Heading>
      <Loaded live={live}>{(page) => <Detail page={page} />}</Loaded>
    </>
  );
}

function Detail({ page }: { page: Page }): JSX.Element {
  const { run, details, check } = page;
  const blamed = run.cause === "failed" || page.origin !== null;
  return (
    <>
      <div class="headline">
        <dl>
          <Fact name="Cause">
            <CauseBadge cause={run.cause} />
          </Fact>
          <Fact name="Started">
            <Time at={run.at} />
          </Fact>
          <Fact name="Duration">{ms(run.duration_ms)}</Fact>
          <Fact name="Runner stalled">{!!details?.stalled_ms && ms(details.stalled_ms)}</Fact>
          <Fact name="Tries">{details?.tries}</Fact>
          <Fact name="Traced requests">{!!details?.requests && exact(details.requests)}</Fact>
          <Fact name="Location">{run.location}</Fact>
          <Fact name="Environment">{run.env}</Fact>
          <Fact name="Target">{details?.target}</Fact>
          <Fact name="Browser">{details?.browser}</Fact>
          <Fact name="Owner">{check.owner}</Fact>
          <Fact name="Runbook">{check.runbook && <Runbook url={check.runbook} />}</Fact>
        </dl>
      </div>
      {!details && (
        <p class="notice spaced">
          The steps and the evidence of this run have expired with the logs. Its result is kept longer.
        </p>
      )}
      <div class={blamed && details ? "halves" : ""}>
        <Outcome page={page} />
        {blamed && details && <FailingService page={page} />}
      </div>
      {details && details.steps.length > 0 && <Steps page={page} details={details} />}
      <Evidence page={page} />
    </>
  );
}

function Outcome({ page: { run, details } }: { page: Page }): JSX.Element {
  const error = details?.error ?? run.error;
  return (
    <Panel title="What happened">
      <p class="reason">{(run.cause === "failed" && REASONS.get(run.reason ?? "")) || MEANINGS[run.cause]}</p>
      {error && (
        <pre class="code excerpt" tabIndex={0} role="group" aria-label="Error">
          {error}
        </pre>
      )}
      {details && (
        <dl class="pairs run-facts">
          <Fact name="Step">{details.steps.findLast((step) => step.error)?.name}</Fact>
          <Fact name="Element">{details.element && <code>{details.element}</code>}</Fact>
          <Fact name="HTTP status">{details.status}</Fact>
          <Fact name="URL">{details.url && <code>{details.url}</code>}</Fact>
          <Fact name="Place">{details.place && <code>{details.place}</code>}</Fact>
        </dl>
      )}
    </Panel>
  );
}
