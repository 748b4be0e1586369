// Mutes a monitor by a downtime of Datadog's API, and cancels that.
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { send } from "../data/api.ts";
import { full } from "../data/format.ts";
import type { MonitorPage } from "../data/types.ts";

const DOWNTIMES = "/api/v2/downtime";
/** Each has an end: a monitor that is muted for ever is forgotten. */
const HOURS = [1, 6, 24];

export function MuteButtons({ page, done }: { page: MonitorPage; done: () => void }): JSX.Element {
  const problem = useSignal("");
  const report = (sent: Promise<unknown>): void => {
    problem.value = "";
    sent.then(done, (error: Error) => (problem.value = error.message));
  };
  const mute = (hours: number): void => {
    const attributes = {
      scope: "*",
      monitor_identifier: { monitor_id: page.monitor.id },
      schedule: { end: full(Date.now() + hours * 3_600_000) },
    };
    report(send("POST", DOWNTIMES, undefined, { data: { type: "downtime", attributes } }));
  };
  const unmute = (): void => report(Promise.all(page.own_downtimes.map((id) => send("DELETE", `${DOWNTIMES}/${id}`))));
  return (
    <div class="mute">
      {page.can_mute &&
        HOURS.map((hours) => (
          <button key={hours} type="button" onClick={() => mute(hours)}>
            Mute for {hours} h
          </button>
        ))}
      {page.own_downtimes.length > 0 ? (
        <button type="button" onClick={unmute}>
          Unmute
        </button>
      ) : (
        page.muted && <span class="muted">A shared or recurring downtime mutes it, or its option “silenced”.</span>
      )}
      <span class="bad-text" role="alert">
        {problem.value}
      </span>
    </div>
  );
}
