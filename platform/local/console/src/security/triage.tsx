// An analyst's verdict on an incident, and the verdicts so far.
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { LOCAL } from "../data/api.ts";
import { Panel, SignBadge } from "../ui/parts.tsx";
import { SignedForm } from "./form.tsx";
import { Utc, VERDICTS } from "./parts.tsx";
import type { IncidentPage, Step, VerdictName } from "./types.ts";

const MEANINGS: [VerdictName, string][] = [
  ["attack", "the queue keeps it under Attacks, for the response"],
  ["expected", "it was intended"],
  ["false-positive", "harmless in another way, such as a mistake"],
];

function listPlaces(steps: Step[], action: string): string {
  const places = new Set(steps.filter((step) => step.action === action && step.place).map((step) => step.place));
  return places.size > 0 ? `in ${[...places].join(", ")}` : "";
}

export function Triage({ page: { incident, verdicts }, done }: { page: IncidentPage; done: () => void }): JSX.Element {
  // A verdict is about the revision that was on the screen when it was chosen.
  const chosen = useSignal<{ verdict: VerdictName; revision: number } | null>(null);
  const actions = useSignal<string[]>([]);
  const days = useSignal(30);
  const expected = chosen.value?.verdict === "expected";
  const fields = { ...chosen.value, ...(expected && { actions: actions.value, days: days.value }) };
  const toggle = (action: string, checked: boolean): void => {
    actions.value = checked ? [...actions.value, action] : actions.value.filter((each) => each !== action);
  };
  const saved = (): void => {
    chosen.value = null;
    actions.value = [];
    done();
  };
  return (
    <Panel title="Verdict">
      <ul class="list verdicts" aria-live="polite">
        {verdicts.map((each) => (
          <li key={each.at}>
            <SignBadge look={VERDICTS[each.verdict]} /> {each.note}{" "}
            <span class="muted">
              {each.author}, <Utc at={each.at} /> UTC
            </span>
          </li>
        ))}
      </ul>
      <SignedForm
        path={`${LOCAL}/security/incidents/${encodeURIComponent(incident.id)}/triage`}
        button="Save verdict"
        fields={fields}
        done={saved}
      >
        <fieldset>
          <legend>What is it?</legend>
          {MEANINGS.map(([verdict, meaning]) => (
            <label key={verdict}>
              <input
                type="radio"
                name="verdict"
                required
                checked={chosen.value?.verdict === verdict}
                onChange={() => (chosen.value = { verdict, revision: incident.revision })}
              />{" "}
              <b>{VERDICTS[verdict][1]}</b>: {meaning}
            </label>
          ))}
        </fieldset>
        {expected && (
          <fieldset>
            <legend>Do not alert again on these actions of this actor, whatever their target</legend>
            {[...new Set(incident.timeline.map((step) => step.action))].map((action) => (
              <label key={action}>
                <input
                  type="checkbox"
                  checked={actions.value.includes(action)}
                  onChange={(event) => toggle(action, event.currentTarget.checked)}
                />{" "}
                <code>{action}</code> <span class="muted">{listPlaces(incident.timeline, action)}</span>
              </label>
            ))}
            <label>
              Expires after{" "}
              <select value={days.value} onChange={(event) => (days.value = Number(event.currentTarget.value))}>
                {[1, 7, 30, 90].map((each) => (
                  <option key={each} value={each}>
                    {each === 1 ? "1 day" : `${each} days`}
                  </option>
                ))}
              </select>
            </label>
          </fieldset>
        )}
      </SignedForm>
    </Panel>
  );
}
