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
import { findPath } from "./path.ts";

// Beyond these, a picture cannot be read, and its layout takes seconds.
const MAX_NODES = 60;
const MAX_EDGES = 150;
const LONGEST_NAME = 19;
const MARGINS = 70;

const windowWidth = signal(window.innerWidth);
window.addEventListener("resize", () => {
  windowWidth.value = window.innerWidth;
});

/** The items on the path, then those with the most errors, then the most traffic, in their original order. */
function selectBusiest<T extends { errors: number; unanswered: number }>(
  items: T[],
  limit: number,
  onPath: Set<object>,
  traffic: (item: T) => number,
): T[] {
  const weight = (item: T): number => (onPath.has(item) ? Number.MAX_VALUE : Math.max(item.errors, item.unanswered));
  const kept = new Set(
    items.toSorted((one, other) => weight(other) - weight(one) || traffic(other) - traffic(one)).slice(0, limit),
  );
  return items.filter((item) => kept.has(item));
}

/** `path` has the names to highlight, callers first. `env` is passed on to the pages of services. */
export function Drawing({
  map,
  range,
  path = [],
  env,
}: {
  map: ServiceMap;
  range: Range;
  path?: string[];
  env?: string | null;
}): JSX.Element {
  const onPath = findPath(map, path);
  const nodes = selectBusiest(map.nodes, MAX_NODES, onPath, (node) => node.requests);
  const positions = new Map(nodes.map((node, at) => [node.service, at]));
  const between = map.edges.filter((edge) => positions.has(edge.from) && positions.has(edge.to));
  const edges = selectBusiest(between, MAX_EDGES, onPath, (edge) => edge.calls);
  const calls = edges.map((edge): [number, number] => [positions.get(edge.from) ?? 0, positions.get(edge.to) ?? 0]);
  const [across, down] = useMemo(
    () => [layOut(nodes.length, calls, false), layOut(nodes.length, calls, true)] as const,
    [nodes.length, calls.join()],
  );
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
          <marker
            id="arrow"
            viewBox="0 0 8 8"
            refX="7"
            refY="4"
            markerWidth="9"
            markerHeight="9"
            markerUnits="userSpaceOnUse"
            orient="auto"
          >
            <polygon points="0,0 8,4 0,8" />
          </marker>
          {edges.map((edge, at) => (
            <g
              key={`${edge.from} ${edge.to}`}
              class={`edge${edge.errors > 0 ? " error" : ""}${onPath.has(edge) ? " on-path" : ""}`}
            >
              <title>{`${edge.from} → ${edge.to}: ${plural(edge.calls, "call")}`}</title>
              <path
                d={placed.edges[at]?.path}
                stroke-width={1.2 + (2 * edge.calls) / busiest}
                marker-end="url(#arrow)"
              />
              <text x={placed.edges[at]?.label.x} y={placed.edges[at]?.label.y} dy="4" text-anchor="middle">
                {edge.errors > 0 ? `${ratio(edge.errors / edge.calls)} fail` : ms(edge.p95_ms)}
              </text>
            </g>
          ))}
          {nodes.map((node, at) => (
            <Node
              key={node.service}
              node={node}
              centre={placed.nodes[at] ?? { x: 0, y: 0 }}
              query={{ env, ...rangeQuery(range) }}
              onPath={onPath.has(node)}
            />
          ))}
        </svg>
      </Scroll>
      <p class="muted">
        Arrows point to the called service, with the share of failed calls, or else their p95 duration.
        {onPath.size > 0 && ` Highlighted: ${path.join(" → ")}.`}
        {(nodes.length < map.nodes.length || edges.length < between.length) &&
          ` Shown are ${nodes.length} of ${plural(map.nodes.length, "service")} and ${edges.length} of ${plural(map.edges.length, "connection")}, those with the most errors and requests. Select a service to see its neighbours.`}
      </p>
    </>
  );
}

/** The system of a database or queue, unless that is its name already. */
const describe = ({ system, name, kind }: NodeProps["node"]): string => (system && system !== name ? system : kind);

interface NodeProps {
  node: ServiceMap["nodes"][number];
  centre: { x: number; y: number };
  query: Parameters<typeof link>[1];
  onPath: boolean;
}

function Node({ node, centre, query, onPath }: NodeProps): JSX.Element {
  const [x, y] = [centre.x - BOX.width / 2, centre.y - BOX.height / 2];
  const isService = node.kind === "service";
  const failed = node.errors + (isService ? node.unanswered : 0);
  const label = `${node.service}: ${plural(node.requests, "request")}, ${plural(node.errors, "error")}${node.unanswered > 0 ? `, ${plural(node.unanswered, "unanswered call")}` : ""}`;
  const name = node.service.length > LONGEST_NAME ? `${node.service.slice(0, LONGEST_NAME - 1)}…` : node.service;
  const detail = isService ? `${count(node.requests + node.unanswered)} req` : describe(node);
  const failures = failed > 0 ? ` ▲ ${count(failed)} failed` : "";
  return (
    <a
      href={link(["services", node.service], query)}
      class={`node${isService ? "" : " peer"}${failed > 0 ? " error" : ""}${onPath ? " on-path" : ""}`}
      // Voice control finds a link by its visible text, so the name starts with that (WCAG 2.5.3).
      aria-label={`${name}: ${detail}${failures}. ${label}`}
    >
      <rect x={x} y={y} width={BOX.width} height={BOX.height} rx={isService ? 8 : 18} />
      <title>{label}</title>
      {isService && (
        <rect class={`hue${hue(node.service)}`} x={x} y={y + 8} width="4" height={BOX.height - 16} rx="2" />
      )}
      <text x={x + 12} y={y + 21} class="title">
        {name}{" "}
      </text>
      <text x={x + 12} y={y + 39}>
        {detail}
        {failures && <tspan class="bad">{failures}</tspan>}
      </text>
    </a>
  );
}
