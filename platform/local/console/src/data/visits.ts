// What each entry of the browser's history has shown, so that Back returns to the same place.

export interface Visit {
  scroll: number;
  /** The pages of its list that were loaded. */
  pages: unknown[];
}

const MAX_VISITS = 30;
const LOADING_MS = 10_000;
const visits = new Map<number, Visit>();
let stopRestoring = (): void => {};

function find(): Visit {
  const key = (history.state as number | null) ?? Math.random();
  history.replaceState(key, "");
  const visit = visits.get(key) ?? { scroll: 0, pages: [] };
  visits.delete(key);
  visits.set(key, visit);
  if (visits.size > MAX_VISITS) visits.delete(visits.keys().next().value ?? 0);
  return visit;
}

// The browser would scroll before the page has loaded its data.
history.scrollRestoration = "manual";
let current = find();

export const currentVisit = (): Visit => current;

/** Note where the reader has left, and scroll to where they were in the entry that is now current. */
export function arrive(): void {
  stopRestoring();
  current.scroll = window.scrollY;
  current = find();
  if (current.scroll > 0) restore(current.scroll);
}

/** Keep that place while the page grows, until the reader acts. */
function restore(top: number): void {
  const growing = new ResizeObserver(() => window.scrollTo(0, top));
  const done = new AbortController();
  const timer = window.setTimeout(() => stopRestoring(), LOADING_MS);
  stopRestoring = () => {
    growing.disconnect();
    done.abort();
    window.clearTimeout(timer);
  };
  for (const action of ["wheel", "pointerdown", "keydown"]) window.addEventListener(action, stopRestoring, done);
  growing.observe(document.body);
}
