import { type JSX, render } from "preact";
import { Route, Switch } from "wouter-preact";
import { NoSuchPage, Page } from "../../../protocols/web/design/page";
import { Empty } from "../../../protocols/web/design/states";
import { type Place, Workplace } from "../../../protocols/web/design/workplace";
import { bell, lock, sliders } from "../../../protocols/web/design/admin/icons";
import { workOffline } from "../../../protocols/web/shared/offline";
import { loggedIn, loginAddress } from "../../../protocols/web/shared/who";
import { AlertsPage } from "./alerts/alerts";
import { EditRulePage, NewRulePage } from "./alerts/rule_form";
import { RulesPage } from "./alerts/rules";
import { DevicePage } from "./device/device_page";
import { FleetPage } from "./fleet/fleet_page";
import { GroupsPage } from "./fleet/groups_page";
import { SendersPage } from "./fleet/senders_page";
import { chip, layers } from "./icons";
import { can } from "./permissions";
import "../../../protocols/web/design/admin/admin.css";
import "./devices.css";

const places: Place[] = [
  { name: "Fleet", href: "/devices", icon: chip, alsoAt: "/devices/senders" },
  { name: "Groups", href: "/devices/groups", icon: layers },
  ...(can.readAlerts ? [
    { name: "Alerts", href: "/devices/alerts", icon: bell },
    { name: "Alert rules", href: "/devices/rules", icon: sliders, alsoAt: "/devices/new-rule" },
  ] : []),
];

const NoPermission = (): JSX.Element => (
  <Page title={loggedIn ? "You do not have permission to view devices" : "Log in to view devices"}>
    <div class="card">
      <Empty icon={lock}>
        {loggedIn ? <p>Your account needs the role staff or admin. An admin can assign it.</p> : <a class="button primary" href={loginAddress()}>Log in</a>}
      </Empty>
    </div>
  </Page>
);

const views = {
  "": FleetPage, "/fleet/:id": DevicePage, "/senders": SendersPage, "/groups": GroupsPage,
  "/alerts": AlertsPage, "/rules": RulesPage, "/rules/:id": EditRulePage, "/new-rule": NewRulePage,
};

workOffline();
render(
  <Workplace name="Devices" places={can.readDevices ? places : places.slice(0, 1)}>
    {can.readDevices ? (
      <Switch>
        {Object.entries(views).map(([path, view]) => <Route key={path} path={`/devices${path}`} component={view} />)}
        <Route><NoSuchPage home="/devices" /></Route>
      </Switch>
    ) : <NoPermission />}
  </Workplace>,
  document.getElementById("app")!,
);
