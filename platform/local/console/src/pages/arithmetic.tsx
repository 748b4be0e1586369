// Shows how a state was calculated, with all numbers.
import type { ComponentChildren, JSX } from "preact";
import { exact, NONE, percent, ratio } from "../data/format.ts";
import { link } from "../data/router.ts";
import type { Burn, BurnWindow, SloStatus } from "../data/types.ts";
import { Badge, Muted } from "../ui/parts.tsx";
import { Scroll } from "../ui/scroll.tsx";

function Value({
  name,
  children,
  tone = "",
}: {
  name: string;
  children: ComponentChildren;
  tone?: string;
}): JSX.Element {
  return (
    <span class={`term ${tone}`}>
      <b>{children}</b>
      <small>{name}</small>
    </span>
  );
}

function Sign({ children }: { children: string }): JSX.Element {
  return <span class="sign">{children}</span>;
}

/** The SLI and the remaining error budget of a timeframe, with their calculation. A `young` SLO has no percentage of its budget. */
export function BudgetSum({ status, over, young }: { status: SloStatus; over: string; young: boolean }): JSX.Element {
  if (status.total === null || status.good === null || status.total === 0) {
    return <p class="muted">No events in the last {status.timeframe}.</p>;
  }
  const allowed = (status.total * (100 - status.target)) / 100;
  const bad = status.total - status.good;
  return (
    <>
      <div class="sum">
        <Value name="good events">{exact(status.good)}</Value>
        <Sign>÷</Sign>
        <Value name={`all events in ${over}`}>{exact(status.total)}</Value>
        <Sign>=</Sign>
        <Value name="SLI" tone={status.state === "breached" ? "bad-text" : ""}>
          {percent(status.sli, 3)}
        </Value>
        <Sign>{(status.sli ?? 0) >= status.target ? "≥" : "<"}</Sign>
        <Value name="target">{percent(status.target, 3)}</Value>
      </div>
      <div class="sum">
        <Value name="bad events">{exact(bad)}</Value>
        <Sign>{young ? (bad > allowed ? ">" : "≤") : "÷"}</Sign>
        <Value name={`allowed bad events (${percent(100 - status.target, 3)})`}>{exact(allowed)}</Value>
        {!young && (
          <>
            <Sign>=</Sign>
            <Value name="of the error budget used">{percent(allowed ? (100 * bad) / allowed : null, 1)}</Value>
            <Sign>→</Sign>
            <Value name="error budget left" tone={(status.budget_remaining ?? 0) <= 0 ? "bad-text" : ""}>
              {percent(status.budget_remaining, 1)}
            </Value>
          </>
        )}
      </div>
    </>
  );
}

function burns(window: BurnWindow, threshold: number): boolean {
  return window.burn_rate !== null && window.burn_rate > threshold;
}

function verdict(burn: Burn): string {
  if (burn.long.burn_rate === null) return `No data in ${burn.long.window}.`;
  const long = burns(burn.long, burn.threshold);
  const short = burns(burn.short, burn.threshold);
  if (long && burn.short.burn_rate === null) {
    return `The ${burn.long.window} window is above the threshold, but there is no data in the last ${burn.short.window}: no alert.`;
  }
  if (long && short) return `Both windows are above a burn rate of ${burn.threshold}: alert.`;
  if (long) return `Only the ${burn.long.window} window is still above the threshold: recovered.`;
  if (short) return `Only the ${burn.short.window} window is above the threshold: no alert yet.`;
  return "Both windows are below the threshold.";
}

function Row({ window, burn }: { window: BurnWindow; burn: Burn }): JSX.Element {
  const over = burns(window, burn.threshold);
  const most = Math.max(burn.long.burn_rate ?? 0, burn.short.burn_rate ?? 0, burn.threshold * 1.25);
  return (
    <tr>
      <th scope="row">{window.window}</th>
      <td class="num">{exact(window.bad)}</td>
      <td class="num">÷ {exact(window.total)}</td>
      <td class="num">= {ratio(window.error_ratio)}</td>
      <td class="num">÷ {percent(burn.budget * 100, 3)}</td>
      <td class={`num strong ${over ? "bad-text" : ""}`}>
        = {window.burn_rate === null ? NONE : `${exact(window.burn_rate, 2)}×`}
      </td>
      <td class="num">
        {window.burn_rate === null ? "" : over ? "> " : "≤ "}
        {burn.threshold}
      </td>
      <td class="gauge" aria-hidden="true">
        <i class={over ? "bad" : "ok"} style={{ width: `${((window.burn_rate ?? 0) / most) * 100}%` }} />
        <u style={{ left: `${(burn.threshold / most) * 100}%` }} />
      </td>
    </tr>
  );
}

/** Both windows of a burn-rate alert. */
export function BurnSum({ burn, bare = false }: { burn: Burn; bare?: boolean }): JSX.Element {
  return (
    <article class="burn">
      {!bare && (
        <header>
          <Badge state={burn.state} />
          <a href={link(["monitors", String(burn.monitor_id)])}>{burn.monitor_name}</a>
          <Muted muted={(burn.part_of ?? burn).muted} />
        </header>
      )}
      <Scroll label={`Windows of ${burn.monitor_name}`}>
        <table class="windows">
          <thead>
            <tr>
              <th scope="col">Window</th>
              <th scope="col" class="num">
                Bad
              </th>
              <th scope="col" class="num">
                Total
              </th>
              <th scope="col" class="num">
                Error rate
              </th>
              <th scope="col" class="num">
                Budget
              </th>
              <th scope="col" class="num">
                Burn rate
              </th>
              <th scope="col" class="num">
                Threshold
              </th>
              <td />
            </tr>
          </thead>
          <tbody>
            <Row window={burn.long} burn={burn} />
            <Row window={burn.short} burn={burn} />
          </tbody>
        </table>
      </Scroll>
      <p class="verdict">
        {verdict(burn)}
        {burn.part_of && (
          <>
            {" It notifies only through "}
            <a href={link(["monitors", String(burn.part_of.monitor_id)])}>{burn.part_of.monitor_name}</a>.
          </>
        )}
      </p>
    </article>
  );
}
