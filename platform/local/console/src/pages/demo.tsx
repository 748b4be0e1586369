// The demo's page: the shop's fault switches and releases, and what follows them.
import type { ComponentChildren, JSX } from "preact";
import { useEffect } from "preact/hooks";
import { Note } from "../board/note.tsx";
import { ago, count, exact } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { answered, DEMO, failures, findPress, forgetPresses, press } from "../data/presses.ts";
import { link } from "../data/router.ts";
import type { Muting } from "../data/types.ts";
import { Chart, onGrid } from "../ui/chart.tsx";
import { Badge, Loaded, Muted, Panel, Time } from "../ui/parts.tsx";
import type { Marker } from "../ui/plot.ts";
import { Heading } from "../ui/shell.tsx";
import { type Release, ReleaseVerdict } from "./release.tsx";

interface Fault {
  name: string;
  title: string;
  description: string;
  since: number | null;
  is_paging: boolean;
  /** Whether no request reaches its service. */
  is_idle: boolean;
  muted: Muting;
  wait_s: number | null;
}

interface Message {
  incident: string;
  at: number;
  title: string;
  lines: string[];
  links: Record<string, string>;
}

interface Kpi {
  title: string;
  query: string;
  from: number;
  to: number;
  points: [number, number][];
  switches: Marker[];
  lost: number | null;
}

interface Story {
  faults: Fault[];
  pages: { monitor_id: string; at: number; title: string; text: string; is_firing: boolean; muted: Muting }[];
  message: Message | null;
  open_incidents: Message[];
  last_message: Message | null;
  kpi: Kpi;
  recovery_s: number | null;
  release: Release | null;
  is_restarting: boolean;
}

const REFRESH_MS = 3000;
const RELEASES = [
  { kind: "bad", title: "Bad release", description: "Each request takes 0.4 seconds longer." },
  {
    kind: "good",
    title: "Good release",
    description: "It is as good as the stable one. That takes minutes to show.",
  },
];

export function DemoPage(): JSX.Element {
  const shown = answered.value;
  const live = useLive<Story>(`demo ${shown}`, () => DEMO, REFRESH_MS);
  const restarting = !!findPress("restart") || !!live.data?.is_restarting;
  useEffect(() => {
    if (!live.stale) forgetPresses(shown);
  }, [live.stale, shown]);
  return (
    <>
      <Heading title="Break the shop">
        <span role="status">{restarting && "Clearing recent data, alerts and incidents; up to a minute…"}</span>
        {live.data && (
          <button type="button" aria-disabled={restarting} onClick={() => restarting || press("restart", {})}>
            Start again
          </button>
        )}
      </Heading>
      <Failure path="restart" />
      <Loaded live={{ ...live, stale: false }}>
        {(story) => (
          <div class="demo">
            <Panel title="Faults">
              <ul>
                {story.faults.map((fault) => (
                  <li key={fault.name}>
                    <Switch id={fault.name} path={`faults/${fault.name}`} on={!!fault.since} />
                    <div>
                      <label for={fault.name}>{fault.title}</label> <small>{describeWait(fault)}</small>{" "}
                      <Muted muted={fault.muted} />
                      <p class="muted">{fault.description}</p>
                      <Failure path={`faults/${fault.name}`} />
                    </div>
                  </li>
                ))}
              </ul>
            </Panel>
            <Chain story={story} />
            {story.release && (
              <>
                <Panel title="Releases">
                  <p>A new version of the catalog gets a fifth of the storefront's calls.</p>
                  <ul>
                    {RELEASES.map(({ kind, title, description }) => (
                      <li key={kind}>
                        <Switch
                          id={kind}
                          path={`releases/${kind}`}
                          on={story.release?.kind === kind && story.release.is_running}
                        />
                        <div>
                          <label for={kind}>{title}</label>
                          <p class="muted">{description}</p>
                          <Failure path={`releases/${kind}`} />
                        </div>
                      </li>
                    ))}
                  </ul>
                </Panel>
                <ReleaseVerdict release={story.release} isPaging={story.pages.some((page) => page.is_firing)} />
              </>
            )}
          </div>
        )}
      </Loaded>
    </>
  );
}

/** It shows its last press at once, so that a second press undoes the first instead of repeating it. */
function Switch({ id, path, on }: { id: string; path: string; on: boolean }): JSX.Element {
  const isOn = (): boolean => findPress(path)?.body.on ?? on;
  const toggle = (): void => press(path, { on: !isOn() });
  return (
    <button type="button" role="switch" id={id} aria-checked={isOn()} aria-busy={!!findPress(path)} onClick={toggle} />
  );
}

function Failure({ path }: { path: string }): JSX.Element | null {
  const failure = failures.value[path];
  if (!failure) return null;
  return (
    <p class="failed" role="alert">
      {failure}
    </p>
  );
}

function describeWait({ since, is_paging, is_idle, muted, wait_s }: Fault): string {
  const on = since ? `on for ${ago(since)}; ` : "";
  if (muted) return `${on}nobody is paged`;
  if (is_paging) return since ? `${on}its page is on` : "its SLO pages already";
  if (is_idle) return `${on}no request arrives, so it cannot page`;
  if (wait_s === null) return `${on}the wait is not known yet`;
  return `${on}pages in ${about(wait_s)}`;
}

function about(seconds: number): string {
  return seconds < 90
    ? `about ${Math.max(Math.ceil(seconds / 10), 1) * 10} s`
    : `about ${Math.round(seconds / 60)} min`;
}

function Chain({ story }: { story: Story }): JSX.Element {
  const { pages, message, kpi } = story;
  // After the last recovery, its cause stays.
  const messages = message && !story.open_incidents.length ? [message] : story.open_incidents;
  const broken = story.faults.some((fault) => fault.since);
  const [page, ...others] = pages;
  const { seconds, values } = onGrid(kpi.from / 1000, kpi.to / 1000, 10, kpi.points);
  return (
    <div>
      <Step title="1. The page" at={page?.at}>
        {page ? (
          <PageTitle {...page} />
        ) : (
          <p>{broken ? "Waiting for a monitor…" : "Nobody is paged. Start a fault."}</p>
        )}
        {page && <Note content={page.text} />}
        {others.map((other) => (
          <PageTitle key={other.monitor_id} {...other} />
        ))}
      </Step>
      <Step title="2. The message with the cause" at={messages[0]?.at}>
        {!message && <p>{page ? "The watcher is looking for the cause…" : "It follows the page."}</p>}
        {messages.map((message) => (
          <article key={message.incident}>
            <strong>{message.title}</strong>
            {message.lines.map((line) => (
              <p key={line}>{line}</p>
            ))}
            <p class="links">
              {Object.entries(message.links).map(([label, href]) => (
                <a key={label} class="button" href={href}>
                  {label}
                </a>
              ))}
            </p>
          </article>
        ))}
      </Step>
      <Step title="3. The orders lost">
        <p>
          {kpi.lost ? <strong>About {exact(kpi.lost)} fewer </strong> : null}
          {kpi.lost === 0 && "So far, no loss beyond chance. "}
          {kpi.lost === null && broken && "A figure needs about 20 seconds with a fault, and 20 without. "}
          {!kpi.lost && "The shop's "}
          <a href={link(["metrics"], { query: kpi.query })}>{kpi.title}</a>
          {kpi.lost ? <strong> than usual</strong> : " over time"}
        </p>
        <Chart
          label={kpi.title}
          seconds={seconds}
          lines={[{ label: kpi.title, values: values.map((value) => value ?? 0), colour: "--hue0", kind: "bars" }]}
          markers={kpi.switches}
          show={count}
          until={kpi.to}
          height={100}
          zero
        />
      </Step>
      <Step title="4. The recovery" at={story.last_message?.at}>
        <p>{describeRecovery(story, broken)}</p>
      </Step>
    </div>
  );
}

function describeRecovery({ recovery_s, last_message, pages }: Story, broken: boolean): string {
  if (recovery_s === null) return last_message?.title ?? (pages.length ? "No page is on any more." : "No page is on.");
  if (broken) return `If you stop the fault now, the last page ends in ${about(recovery_s)}.`;
  return `No fault is on. The last page ends in ${about(recovery_s)}, when its window has few enough failed or slow requests. “Start again” does not wait for that.`;
}

function Step({
  title,
  at,
  children,
}: {
  title: string;
  at?: number | undefined;
  children: ComponentChildren;
}): JSX.Element {
  return (
    <Panel title={title} aside={at && <Time at={at} />}>
      {children}
    </Panel>
  );
}

function PageTitle({ monitor_id, title, is_firing, muted }: Story["pages"][number]): JSX.Element {
  return (
    <p>
      <Badge state={is_firing ? "ALERT" : "OK"} /> <a href={link(["monitors", monitor_id])}>{title}</a>{" "}
      <Muted muted={muted} />
    </p>
  );
}
