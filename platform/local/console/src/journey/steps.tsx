// The steps of a run as a waterfall.
import type { JSX } from "preact";
import { ms } from "../data/format.ts";
import { link } from "../data/router.ts";
import { Limited, Panel } from "../ui/parts.tsx";
import type { RunDetails, RunPage, Step } from "./types.ts";

export function Steps({ page, details }: { page: RunPage; details: RunDetails }): JSX.Element {
  const { steps, trace_id, tries } = details;
  const total = Math.max(page.run.duration_ms, 1, ...steps.map((step) => step.start_ms + step.duration_ms));
  const share = (value: number): string => `${(value / total) * 100}%`;
  // Without spans of the runner, all steps have one ID, of a span that is not stored.
  const ownSpans = new Set(steps.map((step) => step.span_id)).size > 1;
  const spanOf = (step: Step): string | null =>
    step.error && page.origin?.in_step ? page.origin.span_id : ownSpans ? step.span_id : null;
  return (
    <Panel title="Steps" aside={tries !== null && tries > 1 && <span class="muted">of the try that decided</span>}>
      <Limited items={steps} limit={100}>
        {(shown) => (
          <ol class="steps">
            {shown.map((step, at) => (
              <li key={at} class={step.error ? "failing" : ""}>
                <span>
                  <span class="outcome" role="img" aria-label={step.error ? "Failed" : "Passed"}>
                    {step.error ? "▲" : "✓"}
                  </span>
                  {step.name}
                </span>
                <span class="track" role="img" aria-label={`Starts after ${ms(step.start_ms)}`}>
                  <i style={{ left: `min(${share(step.start_ms)}, 100% - 2px)`, width: share(step.duration_ms) }} />
                </span>
                <span class="num">{ms(step.duration_ms)}</span>
                {page.traced && trace_id && spanOf(step) ? (
                  <a href={link(["traces", trace_id], { span: spanOf(step) })}>trace</a>
                ) : (
                  <span />
                )}
                {step.error && <span class="one-line step-error">{step.error}</span>}
              </li>
            ))}
          </ol>
        )}
      </Limited>
    </Panel>
  );
}
