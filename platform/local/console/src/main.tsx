import { type ComponentChildren, render } from "preact";
import type { JSX } from "preact";
import { hasDemo, watchContents } from "./data/contents.ts";
import { place } from "./data/router.ts";
import { DashboardPage, DashboardsPage } from "./pages/dashboards.tsx";
import { DemoPage } from "./pages/demo.tsx";
import { EndpointPage } from "./pages/endpoint.tsx";
import { EventsPage } from "./pages/events.tsx";
import { IntakePage } from "./pages/intake.tsx";
import { InvestigationPage } from "./pages/investigation.tsx";
import { JourneyPage } from "./pages/journey.tsx";
import { JourneysPage } from "./pages/journeys.tsx";
import { LogsPage } from "./pages/logs.tsx";
import { MapPage } from "./pages/map.tsx";
import { MetricsPage } from "./pages/metrics.tsx";
import { MonitorPage } from "./pages/monitor.tsx";
import { MonitorsPage } from "./pages/monitors.tsx";
import { OverviewPage } from "./pages/overview.tsx";
import { RunPage } from "./pages/run.tsx";
import { SecurityPage } from "./pages/security.tsx";
import { SecurityIncidentPage } from "./pages/security_incident.tsx";
import { ServicePage } from "./pages/service.tsx";
import { SloPage } from "./pages/slo.tsx";
import { SlosPage } from "./pages/slos.tsx";
import { StatusPage } from "./pages/status.tsx";
import { TracePage } from "./pages/trace.tsx";
import { TracesPage } from "./pages/traces.tsx";
import { Empty } from "./ui/parts.tsx";
import { Heading, Shell } from "./ui/shell.tsx";

function page(): ComponentChildren {
  const [name = "", id, endpoint] = place.value.path;
  switch (name) {
    case "":
      return <OverviewPage />;
    case "demo":
      return hasDemo.value ? <DemoPage /> : <StoppedDemo />;
    case "investigation":
      return <InvestigationPage />;
    case "slos":
      return id ? <SloPage key={id} id={id} /> : <SlosPage />;
    case "monitors":
      return id ? <MonitorPage key={id} id={id} /> : <MonitorsPage />;
    case "journeys":
      return id ? <JourneyPage key={id} name={id} /> : <JourneysPage />;
    case "runs":
      return id ? <RunPage key={id} id={id} /> : <JourneysPage />;
    case "security":
      return id ? <SecurityIncidentPage key={id} id={id} /> : <SecurityPage />;
    case "status":
      return <StatusPage />;
    case "traces":
      return id ? <TracePage key={id} id={id} /> : <TracesPage />;
    case "logs":
      return <LogsPage />;
    case "metrics":
      return <MetricsPage />;
    case "services":
      if (id && endpoint) return <EndpointPage key={`${id} ${endpoint}`} service={id} name={endpoint} />;
      return id ? <ServicePage key={id} id={id} /> : <OverviewPage />;
    case "map":
      return <MapPage />;
    case "events":
      return <EventsPage />;
    case "intake":
      return <IntakePage />;
    case "dashboards":
      return id ? <DashboardPage key={id} id={id} /> : <DashboardsPage />;
    default:
      return <NotFound />;
  }
}

/** The demo prints the address of its page, which is still open when its data is served again. */
function StoppedDemo(): JSX.Element {
  return (
    <>
      <p class="notice spaced">
        The demo is not running, so it has no switches; <code>make demo</code> starts it. This is the stored data.
      </p>
      <OverviewPage />
    </>
  );
}

function NotFound(): JSX.Element {
  return (
    <>
      <Heading title="Page not found" />
      <Empty title="Page not found">
        <a href="#/">Go to the overview</a>
      </Empty>
    </>
  );
}

function App(): JSX.Element {
  return <Shell>{page()}</Shell>;
}

const root = document.getElementById("app");
await watchContents();
if (root) render(<App />, root);
