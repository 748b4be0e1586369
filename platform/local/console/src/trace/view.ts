// What the reader has opened, chosen and looks for on one trace, and the steps between.
import { type Signal, batch, signal } from "@preact/signals";
import { place, setQuery } from "../data/router.ts";
import { type Row, type Tree, above, findLongest, hasBelow, nextError, rowsOf } from "./tree.ts";

/** A part of the trace's time, in nanoseconds from its start. */
export interface Zoom {
  from: number;
  length: number;
}

const SHORTEST_NS = 1000;

export class View {
  readonly collapsed: Signal<ReadonlySet<string>>;
  readonly logs = signal(true);
  readonly active: Signal<string | null>;
  /** Raised when the active row must be brought into sight. */
  readonly moved = signal(0);

  /** Whether that row also takes the focus, which a search keeps in its field. */
  takesFocus = true;

  private visitedError = false;

  /** Null while the whole trace is shown. */
  readonly zoom = signal<Zoom | null>(null);
  /** The duration of the trace, which grows with late spans. */
  wholeNs = 0;

  constructor(tree: Tree) {
    const { query } = place.peek();
    const id = query.get("span");
    // The first of repeated spans stands for their row.
    const linked = tree.nodes.get(`fold-${id}`) ?? tree.nodes.get(id ?? "");
    this.active = signal(linked?.id ?? id);
    const open = new Set(linked ? above(linked) : []);
    this.collapsed = signal(new Set(tree.ordered.filter(({ id, fold }) => fold && !open.has(id)).map(({ id }) => id)));
    const [, from, length] = /^(\d{1,16})_([1-9]\d{0,15})$/.exec(query.get("zoom") ?? "") ?? [];
    if (length) this.zoom.value = { from: Number(from), length: Number(length) };
  }

  get visible(): Zoom {
    return this.zoom.value ?? { from: 0, length: Math.max(this.wholeNs, 1) };
  }

  private zoomTo(start: number, duration: number): void {
    const length = Math.round(Math.max(duration, SHORTEST_NS));
    const from = Math.round(Math.max(Math.min(start, this.wholeNs - length), 0));
    this.zoom.value = length < this.wholeNs ? { from, length } : null;
    setQuery({ zoom: this.zoom.value && `${from}_${length}` }, true);
  }

  /** Zoom to a part of what is visible, which runs from 0 to 1. */
  zoomToPart(start: number, end: number): void {
    const { from, length } = this.visible;
    this.zoomTo(from + start * length, (end - start) * length);
  }

  /** Zoom to the active span, or else to the first. */
  zoomToSpan(tree: Tree): void {
    const span = (tree.nodes.get(this.anchor(tree) ?? "") ?? tree.ordered[0])?.span;
    if (span) this.zoomTo(span.start_offset_ns, span.duration_ns);
  }

  resetZoom(): void {
    this.zoomTo(0, this.wholeNs);
  }

  rows(tree: Tree): Row[] {
    return rowsOf(tree, { collapsed: this.collapsed.value, logs: this.logs.value });
  }

  choose(id: string, takesFocus = true): void {
    this.takesFocus = takesFocus;
    batch(() => {
      this.active.value = id;
      this.moved.value += 1;
    });
    setQuery({ span: id.startsWith("log-") ? null : id }, true);
  }

  toggle(id: string, open: boolean): void {
    const next = new Set(this.collapsed.value);
    if (open) next.delete(id);
    else next.add(id);
    this.collapsed.value = next;
  }

  /** Open what hides a span, and go there. */
  reveal(tree: Tree, id: string, takesFocus = true): void {
    const node = tree.nodes.get(id);
    if (!node) return;
    const hiding = new Set(above(node));
    this.collapsed.value = new Set([...this.collapsed.value].filter((each) => !hiding.has(each)));
    this.choose(id, takesFocus);
  }

  longest(tree: Tree): void {
    this.reveal(tree, findLongest(tree)?.id ?? "");
  }

  error(tree: Tree, step: 1 | -1): void {
    // A link may have selected any failed span: the first step still leads to the deepest.
    const from = this.anchor(tree);
    const found = nextError(tree, this.visitedError || from === tree.errors[0]?.id ? from : null, step);
    this.visitedError = true;
    if (found) this.reveal(tree, found.id);
  }

  /** The active span; for an active log line, the span it belongs to. */
  private anchor(tree: Tree): string | null {
    const id = this.active.value;
    if (id === null || tree.nodes.has(id)) return id;
    return this.rows(tree).find((row) => row.id === id)?.parent?.id ?? null;
  }

  collapseAll(tree: Tree): void {
    this.collapsed.value = new Set(tree.ordered.filter((node) => node.items.length > 0).map((node) => node.id));
    const first = tree.ordered[0];
    if (first) this.choose(first.id);
  }

  expandAll(): void {
    this.collapsed.value = new Set();
  }

  /** Answer a key on the tree; returns whether it meant anything. */
  key(event: KeyboardEvent, tree: Tree, rows: Row[], page: number): boolean {
    if (event.ctrlKey || event.metaKey || event.altKey) return false;
    const index = Math.max(
      0,
      rows.findIndex((row) => row.id === this.active.value),
    );
    const row = rows[index];
    if (!row) return false;
    const go = (to: number): void => {
      const found = rows[Math.min(Math.max(to, 0), rows.length - 1)];
      if (found) this.choose(found.id);
    };
    const below = hasBelow(row, this.logs.value);
    const open = below && !this.collapsed.value.has(row.id);
    const steps: Record<string, () => void> = {
      ArrowDown: () => go(index + 1),
      ArrowUp: () => go(index - 1),
      PageDown: () => go(index + page),
      PageUp: () => go(index - page),
      Home: () => go(0),
      End: () => go(rows.length - 1),
      ArrowRight: () => (below && !open ? this.toggle(row.id, true) : open && go(index + 1)),
      ArrowLeft: () => (open ? this.toggle(row.id, false) : row.parent && this.choose(row.parent.id)),
      Enter: () => below && this.toggle(row.id, !open),
      " ": () => below && this.toggle(row.id, !open),
      n: () => this.error(tree, 1),
      p: () => this.error(tree, -1),
      l: () => this.longest(tree),
      z: () => this.zoomToSpan(tree),
      w: () => this.zoomToPart(0.25, 0.75),
      s: () => this.zoomToPart(-0.5, 1.5),
      a: () => this.zoomToPart(-0.25, 0.75),
      d: () => this.zoomToPart(0.25, 1.25),
      Escape: () => this.resetZoom(),
    };
    const step = steps[event.key];
    step?.();
    return step !== undefined;
  }
}
