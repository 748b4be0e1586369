// The service map as a picture that fits the page.
import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { hue } from "../data/contents.ts";
import { count, ms, plural, ratio } from "../data/format.ts";
import { type Range, rangeQuery } from "../data/range.ts";
import { link } from "../data/router.ts";
import type { ServiceMap } from "../data/types.ts";
import { Scroll } from "../ui/scroll.tsx";
import { BOX, layOut } from "./layout.ts";

// Beyond these, a picture cannot be read, and its layout takes seconds.
const MAX_NODES = 60;
const MAX_EDGES = 150;
const LONGEST_NAME = 18;
const MARGINS = 70;

const windowWidth = signal(window.innerWidth);
window.addEventListener("resize", () => {
  windowWidth.value = window.innerWidth;
});

/** The items with the most errors, then the most traffic, in their original order. */
function selectBusiest<T extends { errors: number }>(items: T[], limit: number, traffic: (item: T) => number): T[] {
  const kept = new Set(items.toSorted((one, other) => other.errors - one.errors || traffic(other) - traffic(one)).slice(0, limit));
  return items.filter((item) => kept.has(item));
}

export function Drawing({ map, range }: { map: ServiceMap; range: Range }): JSX.Element {
  const nodes = selectBusiest(map.nodes, MAX_NODES, (node) => node.requests);
  const positions = new Map(nodes.map((node, at) => [node.service, at]));
  const between = map.edges.filter((edge) => positions.has(edge.from) && positions.has(edge.to));
  const edges = selectBusiest(between, MAX_EDGES, (edge) => edge.calls);
  const calls = edges.map((edge): [number, number] => [positions.get(edge.from) ?? 0, positions.get(edge.to) ?? 0]);
  const [across, down] = useMemo(() => [layOut(nodes.length, calls, false), layOut(nodes.length, calls, true)] as const, [nodes.length, calls.join()]);
  const fits = across.width * 0.85 <= Math.min(windowWidth.value, 1480) - MARGINS;
  const placed = fits || across.width < down.width ? across : down;
  const busiest = Math.max(...edges.map((edge) => edge.calls), 1);
  return (
    <>
      <Scroll label="Service map">
        <svg
          class="map"
          viewBox={`${placed.left} ${placed.top} ${placed.width} ${placed.height}`}
          style={{ "--width": `${placed.width}px` }}
          role="group"
          aria-label="Services and their calls"
        >
          <marker id="arrow" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="9" markerHeight="9" markerUnits="userSpaceOnUse" orient="auto">
            <polygon points="0,0 8,4 0,8" />
          </marker>
          {edges.map((edge, at) => (
            <g key={`${edge.from} ${edge.to}`} class={edge.errors > 0 ? "edge error" : "edge"}>
              <title>{`${edge.from} → ${edge.to}: ${plural(edge.calls, "call")}`}</title>
              <path d={placed.edges[at]?.path} stroke-width={1.2 + (2 * edge.calls) / busiest} marker-end="url(#arrow)" />
              <text x={placed.edges[at]?.label.x} y={placed.edges[at]?.label.y} dy="4" text-anchor="middle">
                {edge.errors > 0 ? `${ratio(edge.errors / edge.calls)} fail` : ms(edge.p95_ms)}
              </text>
            </g>
          ))}
          {nodes.map((node, at) => (
            <Node key={node.service} node={node} centre={placed.nodes[at] ?? { x: 0, y: 0 }} range={range} />
          ))}
        </svg>
      </Scroll>
      <p class="muted">
        Arrows point to the called service, with the share of failed calls, or else their p95 duration.
        {(nodes.length < map.nodes.length || edges.length < between.length) &&
          ` Shown are ${nodes.length} of ${plural(map.nodes.length, "service")} and ${edges.length} of ${plural(map.edges.length, "connection")}, those with the most errors and requests. Select a service to see its neighbours.`}
      </p>
    </>
  );
}

function Node({ node, centre, range }: { node: ServiceMap["nodes"][number]; centre: { x: number; y: number }; range: Range }): JSX.Element {
  const [x, y] = [centre.x - BOX.width / 2, centre.y - BOX.height / 2];
  const label = `${node.service}: ${plural(node.requests, "request")}, ${plural(node.errors, "error")}`;
  return (
    <a href={link(["services", node.service], rangeQuery(range))} class={node.errors > 0 ? "node error" : "node"} aria-label={label}>
      <rect x={x} y={y} width={BOX.width} height={BOX.height} rx="8" />
      <title>{label}</title>
      <rect class={`hue${hue(node.service)}`} x={x} y={y + 8} width="4" height={BOX.height - 16} rx="2" />
      <text x={x + 12} y={y + 21} class="title">
        {node.service.length > LONGEST_NAME ? `${node.service.slice(0, LONGEST_NAME - 1)}…` : node.service}
      </text>
      <text x={x + 12} y={y + 39}>
        {count(node.requests)} req
        {node.errors > 0 && <tspan class="bad">{` ▲ ${count(node.errors)} failed`}</tspan>}
      </text>
    </a>
  );
}
