// What the backend holds: its services, and from when until when it has data.
import { computed, signal } from "@preact/signals";
import { LOCAL, ask } from "./api.ts";
import { place } from "./router.ts";

interface Contents {
  now: number;
  first: number | null;
  last: number | null;
  generated_until: number | null;
  has_demo: boolean;
  received: boolean;
  services: string[];
  envs: string[];
}

const OLD_MS = 300_000;
const REFRESH_MS = 15_000;
const FIRST_ANSWER_MS = 3000;
const HUES = 10;

export const services = signal<string[]>([]);
export const environments = signal<string[]>([]);
export const hasDemo = signal(false);
/** Before this time, the demo has made up the metrics. */
export const generatedUntil = signal<number | null>(null);
/** Where time ranges end if the console was opened on old data; null if they end now. */
export const dataEnd = signal<number | null>(null);
/** The start of the data, and the time, when the page was entered: a range must not jump while it is looked at. */
export const extent = signal<{ first: number; now: number } | null>(null);

let latestExtent = extent.value;
const hues = new Map<string, number>();

/** A service's colour. It follows from the backend's order of services, so every page and browser has the same. */
export function hue(name: string): number {
  const chosen = hues.get(name) ?? hues.size % HUES;
  hues.set(name, chosen);
  return chosen;
}

async function load(opening: boolean): Promise<void> {
  try {
    const contents = await ask<Contents>(`${LOCAL}/contents`);
    const { now, first, last, received, services: names, envs } = contents;
    hasDemo.value = contents.has_demo;
    generatedUntil.value = contents.generated_until;
    names.forEach(hue);
    services.value = names.toSorted();
    environments.value = envs;
    latestExtent = first === null ? null : { first, now };
    // A console that is already open stays at the present when data stops: that may be the outage.
    if (opening || dataEnd.value !== null)
      dataEnd.value = last !== null && (!received || now - last > OLD_MS) ? last : null;
  } catch {
    // The pages report a backend that cannot be reached.
  }
}

/** Load the contents and keep them up to date. Resolves when the first page can be drawn. */
export async function watchContents(): Promise<void> {
  const refresh = (): void => {
    if (!document.hidden) void load(false);
  };
  window.setInterval(refresh, REFRESH_MS);
  document.addEventListener("visibilitychange", refresh);
  await Promise.race([load(true), new Promise((resolve) => window.setTimeout(resolve, FIRST_ANSWER_MS))]);
  computed(() => place.value.path.join("/")).subscribe(() => {
    extent.value = latestExtent;
  });
}
