// What stands around every page: where one is, where one can go, and whether what is shown can be trusted.
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { LOCAL } from "../data/api.ts";
import { dataEnd, generatedUntil, hasDemo } from "../data/contents.ts";
import { ago, clock, count, exact, moment } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { link, place } from "../data/router.ts";
import { paused, refreshed, theme } from "../data/settings.ts";
import type { Counter, Counters } from "../data/types.ts";

type Tab = [path: string, label: string];
/** The tabs, each with its pages. It opens the first, and the others are listed below it. */
const SECTIONS: { label: string; pages: Tab[] }[] = [
  { label: "Demo", pages: [["demo", "Demo"]] },
  {
    label: "Overview",
    pages: [
      ["", "Summary"],
      ["investigation", "Investigation"],
      ["map", "Map"],
    ],
  },
  {
    label: "SLOs and monitors",
    pages: [
      ["slos", "SLOs"],
      ["monitors", "Monitors"],
    ],
  },
  {
    label: "Telemetry",
    pages: [
      ["traces", "Traces"],
      ["logs", "Logs"],
      ["metrics", "Metrics"],
      ["events", "Events"],
    ],
  },
  { label: "Dashboards", pages: [["dashboards", "Dashboards"]] },
  { label: "Journeys", pages: [["journeys", "Journeys"]] },
  { label: "Security", pages: [["security", "Security"]] },
];
/** The pages that show budgets or long ranges of metrics. */
const WITH_HISTORY = ["", "slos", "metrics", "dashboards"];
/** The pages between which a tab keeps the time range. That of an investigation means something else. */
const WITH_RANGE = ["", "map", "traces", "logs", "metrics", "events"];
/** Pages without an entry of their own, and the entry that they belong to. */
const PARENTS = new Map([
  ["services", ""],
  ["runs", "journeys"],
  ["status", "journeys"],
]);

export function total(counters: Counters): Counter {
  const sum: Counter = { received: 0, stored: 0, dropped: 0, rejected: 0 };
  for (const each of Object.values(counters.protocols)) {
    for (const key of Object.keys(sum) as (keyof Counter)[]) sum[key] += each[key];
  }
  return sum;
}

export function Shell({ children }: { children: ComponentChildren }): JSX.Element {
  const [asked = ""] = place.value.path;
  // Without a demo, its address shows the overview.
  const first = asked === "demo" && !hasDemo.value ? "" : asked;
  const here = PARENTS.get(first) ?? first;
  const section = SECTIONS.find(({ pages }) => pages.some(([path]) => path === here));
  const tabs = SECTIONS.slice(hasDemo.value ? 0 : 1).map(({ label, pages }): Tab => [pages[0]?.[0] ?? "", label]);
  return (
    <div class="shell">
      {/* biome-ignore lint/a11y/useValidAnchor: a skip link, which must not replace the route after the # */}
      <a class="skip" href="#main" onClick={skip}>
        Skip to the page
      </a>
      <header class="bar">
        <a class="brand" href="#/">
          <img src="icon.svg" alt="" width="22" height="22" />
          Sightline
        </a>
        <Tabs label="Sections" tabs={tabs} current={section?.pages[0]?.[0]} />
        <div class="controls">
          <Refreshing />
          <ThemeChoice />
        </div>
      </header>
      <main id="main" tabIndex={-1}>
        {section && section.pages.length > 1 && (
          <Tabs label="Pages" tabs={section.pages} current={here} keepsRange={WITH_RANGE.includes(here)} />
        )}
        <OldData />
        {generatedUntil.value && WITH_HISTORY.includes(first) && (
          <p class="notice spaced">
            The shop's history before {moment(generatedUntil.value)} is generated. Budgets include it.
          </p>
        )}
        {children}
      </main>
      <Intake />
    </div>
  );
}

function Tabs(props: { label: string; tabs: Tab[]; current: string | undefined; keepsRange?: boolean }): JSX.Element {
  const { label, tabs, current } = props;
  const range = Object.fromEntries(["window", "from", "to"].map((name) => [name, place.value.query.get(name)]));
  return (
    <nav aria-label={label}>
      <ul>
        {tabs.map(([path, text]) => (
          <li key={path}>
            <a
              href={link(path ? [path] : [], props.keepsRange && WITH_RANGE.includes(path) ? range : {})}
              aria-current={path === current ? "page" : undefined}
            >
              {text}
            </a>
          </li>
        ))}
      </ul>
    </nav>
  );
}

function OldData(): JSX.Element | null {
  if (dataEnd.value === null) return null;
  return (
    <p class="notice old-data">
      <span>
        The newest data is from {moment(dataEnd.value)}, {ago(dataEnd.value)} ago. Time ranges end there; states of
        monitors are current.
      </span>
      <button type="button" onClick={() => (dataEnd.value = null)}>
        Go to now
      </button>
    </p>
  );
}

function skip(event: Event): void {
  // The part after `#` is the router's; the jump is made by hand.
  event.preventDefault();
  document.getElementById("main")?.focus();
}

function Refreshing(): JSX.Element {
  return (
    <button
      type="button"
      class="quiet"
      aria-pressed={paused.value}
      title={paused.value ? "Resume refreshing" : "Pause refreshing"}
      onClick={() => {
        paused.value = !paused.value;
      }}
    >
      <span class={paused.value ? "dot" : "dot live"} aria-hidden="true" />
      {paused.value ? "Paused" : "Live"}
      {refreshed.value > 0 && <span class="at"> {clock(refreshed.value)}</span>}
    </button>
  );
}

function ThemeChoice(): JSX.Element {
  const next = { system: "light", light: "dark", dark: "system" } as const;
  const signs = { system: "◐", light: "☀", dark: "☾" };
  return (
    <button
      type="button"
      class="quiet"
      aria-label={`Theme: ${theme.value}. Change to ${next[theme.value]}`}
      title={`Theme: ${theme.value}`}
      onClick={() => {
        theme.value = next[theme.value];
      }}
    >
      <span aria-hidden="true">{signs[theme.value]}</span>
    </button>
  );
}

/** How much was received, stored, dropped and refused since the start: on every page, so that a loss is seen. */
function Intake(): JSX.Element {
  const live = useLive<Counters>("counters", () => `${LOCAL}/counters`);
  const sum = live.data ? total(live.data) : null;
  return (
    <footer class="intake">
      <a href="#/intake">
        <span class="name">Since start</span>
        {sum && (
          <>
            <span title={exact(sum.received)}>{count(sum.received)} received</span>
            <span title={exact(sum.stored)}>{count(sum.stored)} stored</span>
            <span class={sum.dropped ? "bad-text" : ""}>{count(sum.dropped)} dropped</span>
            <span class={sum.rejected ? "warn-text" : ""}>{count(sum.rejected)} rejected</span>
          </>
        )}
      </a>
      {live.data && live.data.evaluator.failed > 0 && (
        <span class="bad-text">evaluator failed {count(live.data.evaluator.failed)} times</span>
      )}
      {live.error && <span class="bad-text">{live.error.message}</span>}
    </footer>
  );
}

/** Whether a page was shown before this one: the first takes no focus from the browser. */
let entered = false;

/** A page's heading; it takes the focus when another page is entered, so that a screen reader says where one is. */
export function Heading(props: { title: string; crumb?: [string, string]; children?: ComponentChildren }): JSX.Element {
  const element = useRef<HTMLHeadingElement>(null);
  const path = place.value.path.join("/");
  useLayoutEffect(() => {
    window.scrollTo(0, 0);
    if (entered) element.current?.focus({ preventScroll: true });
    entered = true;
  }, [path]);
  useEffect(() => {
    document.title = `${props.title} · Sightline`;
  }, [props.title]);
  return (
    <div class="heading">
      <div class="words">
        {props.crumb && (
          <a class="crumb" href={props.crumb[1]}>
            {props.crumb[0]} /
          </a>
        )}
        <h1 ref={element} tabIndex={-1}>
          {props.title}
        </h1>
      </div>
      {props.children && <div class="aside">{props.children}</div>}
    </div>
  );
}
