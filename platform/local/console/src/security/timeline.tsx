// What an actor did, in order of time. A step opens to show where its record is.
import type { JSX } from "preact";
import { exact, full, plural } from "../data/format.ts";
import { Fact, Fold, Panel } from "../ui/parts.tsx";
import { TechniqueLink, Utc } from "./parts.tsx";
import type { Incident, Step } from "./types.ts";

export function Timeline({ incident }: { incident: Incident }): JSX.Element {
  const steps = incident.timeline;
  const highest = Math.max(0, ...steps.map((step) => step.score));
  const omitted = incident.event_count - steps.reduce((sum, step) => sum + step.count, 0);
  const day = (step?: Step): string => (step ? full(step.start * 1000).slice(0, 10) : "");
  return (
    <Panel
      title="Timeline"
      aside={<span class="muted">Times in UTC. The steps with the highest scores are bold.</span>}
    >
      <ol class="acts">
        {steps.map((step, at) => (
          <li
            key={`${step.start} ${step.action} ${step.outcome} ${step.event_id}`}
            class={step.score > 0 && step.score >= highest / 2 ? "key" : ""}
          >
            {day(step) !== day(steps[at - 1]) && <h3>{day(step)}</h3>}
            <Fold class="act" summary={<Summary step={step} />}>
              <Details step={step} />
            </Fold>
          </li>
        ))}
      </ol>
      {omitted > 0 && <p class="muted">Not shown: {plural(omitted, "event")} with lower scores.</p>}
    </Panel>
  );
}

function listTargets(step: Step, most: number): string {
  const more = step.target_count - Math.min(step.targets.length, most);
  return step.targets.slice(0, most).join(", ") + (more > 0 ? ` and ${exact(more)} more` : "");
}

function Summary({ step }: { step: Step }): JSX.Element {
  return (
    <>
      <Utc at={step.start} date={false} />
      <span>
        <span class="badges">
          <span class="does">
            {step.does}
            {step.count > 1 && `, ${exact(step.count)} times`}
          </span>
          {step.outcome !== "ok" && <span class="badge warn">{step.outcome}</span>}
          {step.first_seen && <span class="badge odd">not a habit</span>}
          {step.marks.map((mark) => (
            <span key={mark} class="badge bad">
              {mark}
            </span>
          ))}
        </span>
        <span class="muted line">
          <code>{step.action}</code> {listTargets(step, 3)}
        </span>
        {step.parameters && <code class="line">{step.parameters}</code>}
      </span>
      <span class="muted where">
        <span class="line">
          {step.source} {step.place}
        </span>
        {step.address && <span class="line">from {step.address}</span>}
      </span>
    </>
  );
}

/** A line number needs no explanation, but the index in a list does. */
function explainOrigin(origin: string): string {
  const index = /#(\d+)$/.exec(origin)?.[1];
  return index === undefined ? "" : `item ${index} of a list of records, counted from 0`;
}

function Details({ step }: { step: Step }): JSX.Element {
  return (
    <dl class="pairs">
      <Fact name="Last event">{step.count > 1 && <Utc at={step.end} />}</Fact>
      <Fact name="Targets">{step.target_count > 3 && listTargets(step, Infinity)}</Fact>
      <Fact name="Technique">
        {step.technique && (
          <>
            <TechniqueLink technique={step.technique} /> ({step.technique.tactic})
          </>
        )}
      </Fact>
      <Fact name="Through">{step.via.join(" → ")}</Fact>
      <Fact name="User agent">{step.agent}</Fact>
      <Fact name="Score">{exact(step.score)}</Fact>
      <Fact name="Event ID">{step.event_id && <code>{step.event_id}</code>}</Fact>
      <Fact name="Record">
        {step.origin && (
          <>
            <code>{step.origin}</code> <span class="muted">{explainOrigin(step.origin)}</span>
          </>
        )}
      </Fact>
    </dl>
  );
}
