// Links from services to their dashboards and KPIs, for a time range.
import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { rate } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { link } from "../data/router.ts";
import type { Loss } from "../investigation/types.ts";
import { Fact } from "../ui/parts.tsx";

/** How much earlier than an event a range begins, so that a chart also shows the usual level. */
export const BEFORE_MS = 900_000;
const MAX_DASHBOARDS = 5;

interface Found {
  dashboards: { id: string; title: string; variables: Record<string, string> }[];
  kpis: { name: string; query: string }[];
}

export function Related(props: {
  services?: (string | null)[];
  slo?: string;
  env?: string | null;
  range: Record<string, number | null>;
  losses?: Loss[];
}): JSX.Element | null {
  const { slo, env, range, losses } = props;
  const path = withQuery(`${LOCAL}/related`, { services: [...new Set(props.services)].join(), slo, env });
  const { data } = useLive<Found>(path, () => path, 60_000);
  if (!data || data.dashboards.length + data.kpis.length === 0) return null;
  const dashboards = data.dashboards.slice(0, MAX_DASHBOARDS).map(({ id, title, variables }) => {
    const chosen = Object.entries(variables).map(([name, value]) => [`var-${name}`, value]);
    return (
      <a key={id} href={link(["dashboards", id], { ...Object.fromEntries(chosen), ...range })}>
        {title}
      </a>
    );
  });
  const kpis = data.kpis.map(({ name, query }) => {
    const loss = losses?.find(({ kpi }) => kpi === name);
    return (
      <span key={name}>
        <a href={link(["metrics"], { query, ...range })}>{name}</a>
        {loss && ` ${rate(loss.before)} → ${rate(loss.after)} a minute`}
      </span>
    );
  });
  return (
    <dl class="pairs related">
      <Fact name="KPIs">{kpis}</Fact>
      <Fact name="Dashboards">{dashboards}</Fact>
    </dl>
  );
}
