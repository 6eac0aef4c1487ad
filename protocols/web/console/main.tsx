import { render } from "preact";
import { Route, Switch } from "wouter-preact";
import { late } from "../design/late";
import { NoSuchPage } from "../design/page";
import { type Place, Workplace } from "../design/workplace";
import { workOffline } from "../shared/offline";
import "./console.css";
import { SearchButton, SearchDialog } from "./search_button";

const places: Place[] = [
  { name: "Overview", href: "/console", icon: "M3 12h4l3-7 4 14 3-7h4" },
  { name: "Cluster", href: "/console/cluster", icon: "M4 4.5h16v6H4zM4 13.5h16v6H4zM7.5 7.5h.5M7.5 16.5h.5" },
  { name: "Placement", href: "/console/placement", icon: "M4 4h6.5v6.5H4zM13.5 4H20v6.5h-6.5zM4 13.5h6.5V20H4zM13.5 13.5H20V20h-6.5z" },
  { name: "Regions", href: "/console/regions", icon: "M3 12a9 9 0 1 0 18 0 9 9 0 0 0-18 0h18M12 3c-5 5-5 13 0 18M12 3c5 5 5 13 0 18" },
  { name: "Error budgets", href: "/console/budgets", icon: "M4 17a8 8 0 1 1 16 0M12 17l4-6" },
  { name: "Entities", href: "/console/entities", alsoAt: "/console/traces", icon: "M12 3l8 4.5v9L12 21l-8-4.5v-9zM4 7.5l8 4.5 8-4.5M12 12v9" },
  { name: "Sagas", href: "/console/sagas", icon: "M4 6h7M8.5 12h8M14 18h6" },
  { name: "Dead letters", href: "/console/dead-letters", icon: "M3.5 6h17v12h-17zM3.5 7l8.5 6.5L20.5 7" },
  { name: "Schedules", href: "/console/schedules", icon: "M4 6h16v14H4zM4 10.5h16M8.5 3.5v4M15.5 3.5v4" },
  { name: "Connectors", href: "/console/connectors", icon: "M9 3v5M15 3v5M6 8h12v3a6 6 0 0 1-12 0zM12 17v4" },
  { name: "MQTT", href: "/console/mqtt", icon: "M5 19h.5M5 12a7 7 0 0 1 7 7M5 5a14 14 0 0 1 14 14" },
  { name: "Live events", href: "/console/events", icon: "M13 3L5 13.5h6L10 21l9-11h-6z" },
  { name: "Read models", href: "/console/read-models", icon: "M4 5h16v14H4zM4 10h16M10 10v9" },
  { name: "Disk", href: "/console/disk", icon: "M4 6c0-3.3 16-3.3 16 0v12c0 3.3-16 3.3-16 0zM4 6c0 3.3 16 3.3 16 0M4 12c0 3.3 16 3.3 16 0" },
  { name: "Access", href: "/console/access", icon: "M12 3l7.5 3v5.5c0 4.5-3 8-7.5 9.5-4.5-1.5-7.5-5-7.5-9.5V6zM9 12l2.2 2.2L15.2 10" },
  { name: "Simulator", href: "/console/simulator", icon: "M4 12a8 8 0 1 0 2.5-5.8L4 8.5M4 4v4.5h4.5M12 8v4.5l3 1.5" },
];

const entities = late(() => import("./entities/routes").then(({ entityRoutes }) => () => <Switch>{entityRoutes}</Switch>));

const views = {
  "": late(() => import("./health/now_page").then((it) => it.NowPage)),
  "/cluster": late(() => import("./health/cluster_page").then((it) => it.ClusterPage)),
  "/placement": late(() => import("./health/placement_page").then((it) => it.PlacementPage)),
  "/regions": late(() => import("./health/regions_page").then((it) => it.RegionsPage)),
  "/budgets": late(() => import("./budgets/budgets_page").then((it) => it.BudgetsPage)),
  "/entities/:type?/:id?": entities,
  "/traces/:trace": entities,
  "/sagas": late(() => import("./sagas/sagas_page").then((it) => it.SagasPage)),
  "/sagas/:id": late(() => import("./sagas/saga_page").then((it) => it.SagaPage)),
  "/dead-letters": late(() => import("./sagas/dead_letters_page").then((it) => it.DeadLettersPage)),
  "/schedules": late(() => import("./schedules/schedules_page").then((it) => it.SchedulesPage)),
  "/schedules/:id": late(() => import("./schedules/schedule_page").then((it) => it.SchedulePage)),
  "/connectors": late(() => import("./connectors/connectors_page").then((it) => it.ConnectorsPage)),
  "/connectors/:id": late(() => import("./connectors/connector_page").then((it) => it.ConnectorPage)),
  "/mqtt": late(() => import("./mqtt/mqtt_page").then((it) => it.MqttPage)),
  "/events": late(() => import("./live/events_page").then((it) => it.EventsPage)),
  "/read-models": late(() => import("./health/read_models_page").then((it) => it.ReadModelsPage)),
  "/disk": late(() => import("./health/disk_page").then((it) => it.DiskPage)),
  "/access": late(() => import("./access/access_page").then((it) => it.AccessPage)),
  "/simulator": late(() => import("./simulator/simulator_page").then((it) => it.SimulatorPage)),
  "/search": late(() => import("./search_page").then((it) => it.SearchPage)),
};

render(
  <Workplace name="Console" places={places} tools={<SearchButton />}>
    <Switch>
      {Object.entries(views).map(([path, view]) => <Route key={path} path={`/console${path}`} component={view} />)}
      <Route><NoSuchPage home="/console" /></Route>
    </Switch>
    <SearchDialog />
  </Workplace>,
  document.getElementById("app")!,
);
workOffline();
