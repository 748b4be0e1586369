// Selecting a part of the waterfall's timeline with the mouse.
import type { View } from "./view.ts";

// A shorter way is a click.
const SHORTEST_PX = 5;

/** Follow a drag that begins on the timeline, shade its range, and zoom to it at the end. */
export function dragToZoom(down: MouseEvent, waterfall: HTMLElement, view: View): void {
  const box = (down.target as Element).closest(".line, .ticks")?.getBoundingClientRect();
  if (!box || down.button !== 0) return;
  const part = (x: number): number => Math.min(Math.max((x - box.left) / box.width, 0), 1);
  const range = ({ clientX }: MouseEvent): [number, number] => [
    part(Math.min(down.clientX, clientX)),
    part(Math.max(down.clientX, clientX)),
  ];
  const shade = (move: MouseEvent): void => {
    const [start, end] = range(move);
    waterfall.style.setProperty("--dragged", `0 ${100 - end * 100}% 0 ${start * 100}%`);
  };
  const finish = (up: MouseEvent): void => {
    window.removeEventListener("mousemove", shade);
    waterfall.style.removeProperty("--dragged");
    if (Math.abs(up.clientX - down.clientX) >= SHORTEST_PX) view.zoomToPart(...range(up));
  };
  window.addEventListener("mousemove", shade);
  window.addEventListener("mouseup", finish, { once: true });
}
