// A trace as a tree of spans with the log lines among them. Everything is iterative: a trace may be a chain of
// ten thousand spans, and what was sent may be wrong (lost parents, circles).
import type { LogRow, Span, TracePage } from "../data/types.ts";

export interface Node {
  id: string;
  span: Span;
  parent: Node | null;
  /** Spans and log lines below it, by time. */
  items: Item[];
  /** Failed spans below it, itself not counted. */
  errorsBelow: number;
  spansBelow: number;
  selfNs: number;
  depth: number;
  /** If the row stands for repeated spans, which are its items: their number and their summed duration. */
  fold?: { count: number; sumNs: number };
}

export type Item = { kind: "span"; node: Node } | { kind: "log"; log: LogRow; id: string; offsetNs: number };

export interface Tree {
  roots: Item[];
  nodes: Map<string, Node>;
  /** The deepest first: an error is usually caused by one below it. */
  errors: Node[];
  /** In the order of rows. */
  ordered: Node[];
}

export interface Row {
  item: Item;
  id: string;
  parent: Node | null;
  level: number;
  position: number;
  siblings: number;
}

const offsetOf = (item: Item): number => (item.kind === "span" ? item.node.span.start_offset_ns : item.offsetNs);

export function grow(page: TracePage): Tree {
  const nodes = new Map<string, Node>();
  for (const span of page.spans) {
    const node = {
      id: span.span_id,
      span,
      parent: null,
      items: [],
      errorsBelow: 0,
      spansBelow: 0,
      selfNs: 0,
      depth: 0,
    };
    nodes.set(span.span_id, node);
  }
  const roots: Item[] = [];
  for (const node of nodes.values()) {
    const parent = node.span.parent_id === null ? undefined : nodes.get(node.span.parent_id);
    if (parent && !isUnder(parent, node)) {
      node.parent = parent;
      parent.items.push({ kind: "span", node });
    } else {
      roots.push({ kind: "span", node });
    }
  }
  const start = BigInt(page.start_ns);
  page.logs.forEach((log, index) => {
    const item: Item = { kind: "log", log, id: `log-${index}`, offsetNs: Number(BigInt(log.at_ns) - start) };
    const owner = log.span_id === null ? undefined : nodes.get(log.span_id);
    (owner?.items ?? roots).push(item);
  });
  const byTime = (one: Item, other: Item): number => offsetOf(one) - offsetOf(other);
  roots.sort(byTime);
  for (const node of nodes.values()) node.items.sort(byTime);
  for (const node of [...nodes.values()]) {
    node.selfNs = selfTime(node);
    node.items = fold(node.items, node, nodes);
  }
  const top = fold(roots, null, nodes);
  const ordered = preorder(top);
  for (const node of ordered.toReversed()) {
    if (!node.parent) continue;
    node.parent.errorsBelow += node.errorsBelow + (node.span.error ? 1 : 0);
    node.parent.spansBelow += node.spansBelow + (node.fold ? 0 : 1);
  }
  for (const node of ordered) node.depth = node.parent ? node.parent.depth + (node.fold ? 0 : 1) : 0;
  const errors = ordered.filter((node) => node.span.error).sort((one, other) => other.depth - one.depth);
  return { roots: top, nodes, ordered, errors };
}

/** Put the items of each fold below a new row, in the place of the first. */
function fold(items: Item[], parent: Node | null, nodes: Map<string, Node>): Item[] {
  const groups = Map.groupBy(items, (item) => (item.kind === "span" && item.node.span.fold) || item);
  return [...groups.values()].flatMap((group): Item[] => {
    const members = group.flatMap((item) => (item.kind === "span" ? item.node : []));
    const [first, second] = members;
    if (!first || !second) return group;
    const spans = members.map((member) => member.span);
    const end = spans.reduce((last, span) => Math.max(last, span.start_offset_ns + span.duration_ns), 0);
    const critical = spans.some((span) => span.critical);
    const node: Node = {
      ...first,
      id: `fold-${first.id}`,
      span: { ...first.span, duration_ns: end - first.span.start_offset_ns, error: false, critical },
      parent,
      items: group,
      fold: { count: spans.length, sumNs: spans.reduce((sum, span) => sum + span.duration_ns, 0) },
    };
    for (const member of members) member.parent = node;
    nodes.set(node.id, node);
    return [{ kind: "span", node }];
  });
}

/** The span with the most self time. */
export function findLongest(tree: Tree): Node | undefined {
  return tree.ordered.filter((node) => !node.fold).toSorted((one, other) => other.selfNs - one.selfNs)[0];
}

/** Whether `node` is above `parent` already: hanging it below would close a circle. */
function isUnder(parent: Node, node: Node): boolean {
  // Only a span that already has children can be above another.
  if (parent === node) return true;
  if (node.items.length === 0) return false;
  for (let above: Node | null = parent; above; above = above.parent) if (above === node) return true;
  return false;
}

function preorder(roots: Item[]): Node[] {
  const found: Node[] = [];
  const left = roots.toReversed();
  for (let item = left.pop(); item; item = left.pop()) {
    if (item.kind === "log") continue;
    found.push(item.node);
    for (let at = item.node.items.length - 1; at >= 0; at -= 1) left.push(item.node.items[at] as Item);
  }
  return found;
}

/** How long a span ran with none of its children running. */
function selfTime(node: Node): number {
  const { start_offset_ns: start, duration_ns: length } = node.span;
  let covered = 0;
  let reached = start;
  for (const item of node.items) {
    if (item.kind === "log") continue;
    const from = Math.max(item.node.span.start_offset_ns, reached);
    const to = Math.min(item.node.span.start_offset_ns + item.node.span.duration_ns, start + length);
    if (to <= from) continue;
    covered += to - from;
    reached = to;
  }
  return length - covered;
}

export interface Shown {
  collapsed: ReadonlySet<string>;
  logs: boolean;
}

export function rowsOf(tree: Tree, shown: Shown): Row[] {
  const rows: Row[] = [];
  const visible = (items: Item[]): Item[] => (shown.logs ? items : items.filter((item) => item.kind === "span"));
  const left: Row[] = [];
  const push = (items: Item[], parent: Node | null, level: number): void => {
    const among = visible(items);
    for (let at = among.length - 1; at >= 0; at -= 1) {
      const item = among[at] as Item;
      const id = item.kind === "span" ? item.node.id : item.id;
      left.push({ item, id, parent, level, position: at + 1, siblings: among.length });
    }
  };
  push(tree.roots, null, 1);
  for (let row = left.pop(); row; row = left.pop()) {
    rows.push(row);
    if (row.item.kind === "span" && !shown.collapsed.has(row.id))
      push(row.item.node.items, row.item.node, row.level + 1);
  }
  return rows;
}

export function hasBelow(row: Row, logs: boolean): boolean {
  if (row.item.kind === "log") return false;
  return row.item.node.items.some((item) => logs || item.kind === "span");
}

/** The failed span after (or before) another, around the end; from anywhere else, the deepest. */
export function nextError(tree: Tree, from: string | null, step: 1 | -1): Node | null {
  const at = tree.errors.findIndex((node) => node.id === from);
  return tree.errors.at(at < 0 ? 0 : (at + step) % tree.errors.length) ?? null;
}

/** What must be open for a span to be seen. */
export function above(node: Node): string[] {
  const found: string[] = [];
  for (let each = node.parent; each; each = each.parent) found.push(each.id);
  return found;
}

export function searchText(span: Span): string {
  return `${span.service} ${span.name} ${span.resource} ${JSON.stringify(span.tags)}`.toLowerCase();
}
