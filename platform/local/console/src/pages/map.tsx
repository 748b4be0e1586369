import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { count } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { rangeOf, windowQuery } from "../data/range.ts";
import { place } from "../data/router.ts";
import type { ServiceMap } from "../data/types.ts";
import { Drawing } from "../map/drawing.tsx";
import { CALLS, linkTo, Table } from "../service/table.tsx";
import { EnvChoice, Filters, ServiceChoice } from "../ui/filters.tsx";
import { Empty, Loaded, Panel } from "../ui/parts.tsx";
import { RangePicker } from "../ui/range.tsx";
import { Heading } from "../ui/shell.tsx";

export function MapPage(): JSX.Element {
  const range = rangeOf(place.value.query, 900);
  const env = place.value.query.get("env");
  const path = withQuery(`${LOCAL}/service-map`, { env, ...windowQuery(range) });
  const live = useLive<ServiceMap>(path, () => path);
  const service = place.value.query.get("service");
  return (
    <>
      <Heading title="Service map">
        <RangePicker range={range} />
      </Heading>
      <Filters label="Service map">
        <ServiceChoice />
        <EnvChoice />
      </Filters>
      <Loaded live={{ ...live, data: live.data && service ? selectNeighbours(live.data, service) : live.data }}>
        {(map) =>
          map.nodes.length === 0 ? (
            <Panel>
              <Empty title="No services in this time range">Try a longer time range.</Empty>
            </Panel>
          ) : (
            <>
              <Panel>
                <Drawing map={map} range={range} env={env} />
              </Panel>
              <Table
                title="Calls"
                rows={map.edges}
                names={2}
                columns={{
                  From: linkTo("from"),
                  To: linkTo("to"),
                  ...CALLS,
                  "No answer": (edge) => count(edge.unanswered),
                }}
              />
            </>
          )
        }
      </Loaded>
    </>
  );
}

/** A service with those that it calls and those that call it. */
function selectNeighbours(map: ServiceMap, service: string): ServiceMap {
  const edges = map.edges.filter((edge) => edge.from === service || edge.to === service);
  const names = new Set([service, ...edges.flatMap((edge) => [edge.from, edge.to])]);
  return { nodes: map.nodes.filter((node) => names.has(node.service)), edges };
}
