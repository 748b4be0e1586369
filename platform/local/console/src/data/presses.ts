// The presses of the demo's switches and button. They are sent in order, also after the visitor has left the page.
import { signal } from "@preact/signals";
import { ask, LOCAL } from "./api.ts";

interface Press {
  path: string;
  body: { on?: boolean };
}

export const DEMO = `${LOCAL}/demo`;
/** The presses that the page's data may not show yet, oldest first. */
export const presses = signal<Press[]>([]);
/** The number of presses that the backend has answered. */
export const answered = signal(0);
/** Why a press failed, by its path, until that switch is pressed again. */
export const failures = signal<Record<string, string>>({});

let made = 0;
let queue = Promise.resolve();

/** Send a press after all earlier ones, whether or not they fail. */
export function press(path: string, body: Press["body"]): void {
  const own = { path, body };
  made += 1;
  presses.value = [...presses.value, own];
  failures.value = { ...failures.value, [path]: "" };
  queue = queue.then(() => send(own));
}

/** Return the last press of a switch that the page's data may not show yet. */
export function findPress(path: string): Press | undefined {
  return presses.value.filter((other) => other.path === path).pop();
}

/** Forget the presses if the page's data shows them all; `shown` is the number answered before it was requested. */
export function forgetPresses(shown: number): void {
  if (shown === made) presses.value = [];
}

async function send(own: Press): Promise<void> {
  try {
    await ask(`${DEMO}/${own.path}`, undefined, own.body);
  } catch (error) {
    presses.value = presses.value.filter((other) => other !== own);
    failures.value = { ...failures.value, [own.path]: (error as Error).message };
  }
  answered.value += 1;
}
