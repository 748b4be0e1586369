// The layout of the service map. dagre puts the services in ranks, and keeps a lane free for each call that skips one.
import { Graph, type Point, layout } from "@dagrejs/dagre";

export const BOX = { width: 164, height: 52 };
const LABEL = { width: 62, height: 16 };

export interface Layout {
  left: number;
  top: number;
  width: number;
  height: number;
  /** The centre of each service. */
  nodes: Point[];
  edges: { path: string; label: Point }[];
}

/** Lay out services from left to right, or `down`; calls are pairs of their positions. */
export function layOut(services: number, calls: [number, number][], down: boolean): Layout {
  const graph = new Graph();
  graph.setGraph({
    rankdir: down ? "TB" : "LR",
    ranksep: down ? 56 : 44,
    nodesep: down ? 14 : 28,
    edgesep: 16,
    marginx: 4,
    marginy: 8,
  });
  for (let at = 0; at < services; at += 1) graph.setNode(`n${at}`, { ...BOX });
  for (const [from, to] of calls) graph.setEdge(`n${from}`, `n${to}`, { ...LABEL, labelpos: "c" });
  layout(graph);
  const centre = (at: number): Point => graph.node(`n${at}`);
  const edges = calls.map(([from, to]) => {
    const edge: Point & { points: Point[] } = graph.edge(`n${from}`, `n${to}`);
    const way = [centre(from), ...edge.points.slice(1, -1), centre(to)];
    return { way, path: drawPath(way, down), label: edge };
  });
  // dagre's own size leaves out the lanes.
  const points = edges.flatMap((edge) => edge.way);
  const left = Math.min(0, ...points.map((point) => point.x - 8));
  const top = Math.min(0, ...points.map((point) => point.y - 8));
  return {
    left,
    top,
    width: Math.max(graph.graph().width, ...points.map((point) => point.x + 8)) - left,
    height: Math.max(graph.graph().height, ...points.map((point) => point.y + 8)) - top,
    nodes: Array.from({ length: services }, (_, at) => centre(at)),
    edges,
  };
}

/**
 * Return an SVG path through points that alternate between ranks of services and ranks of labels. It crosses a rank of
 * services in a straight line and bends only between them, so it cannot run behind a service.
 */
function drawPath(way: Point[], down: boolean): string {
  const points = way.map(({ x, y }) => (down ? { along: y, across: x } : { along: x, across: y }));
  const forward = (points.at(-1)?.along ?? 0) > (points[0]?.along ?? 0);
  const half = ((down ? BOX.height : BOX.width) / 2) * (forward ? 1 : -1);
  const write = (along: number, across: number): string => (down ? `${across},${along}` : `${along},${across}`);
  const curves = points.slice(1).map((to, at) => {
    const from = points[at] ?? to;
    const start = from.along + (at % 2 === 0 ? half : 0);
    const end = to.along - (at % 2 === 0 ? 0 : half);
    const middle = (start + end) / 2;
    return `${at === 0 ? "M" : "L"}${write(start, from.across)} C${write(middle, from.across)} ${write(middle, to.across)} ${write(end, to.across)}`;
  });
  return curves.join(" ");
}
