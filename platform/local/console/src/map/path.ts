// The part of the service map that lies on the path of an incident.
import type { ServiceMap } from "../data/types.ts";

/** Return the nodes with these names and the edges between successive ones, also through a queue that is not named. */
export function findPath({ nodes, edges }: ServiceMap, path: string[]): Set<object> {
  // An embedded database has its service in its key.
  const keys = path.map(
    (name, at) => nodes.find((node) => node.service === `${name} (${path[at - 1]})`)?.service ?? name,
  );
  const between = (from: string, to?: string): ServiceMap["edges"] =>
    edges.filter((edge) => edge.from === from && edge.to === to);
  const steps = keys.flatMap((from, at) => {
    const direct = between(from, keys[at + 1]);
    const sent = edges.filter((edge) => edge.from === from && edge.to_kind === "queue");
    return direct.length > 0
      ? direct
      : sent.flatMap((first) => between(first.to, keys[at + 1]).flatMap((second) => [first, second]));
  });
  const reached = new Set([...keys, ...steps.map((edge) => edge.to)]);
  return new Set([...steps, ...nodes.filter((node) => reached.has(node.service))]);
}
