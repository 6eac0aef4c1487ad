import { render } from "preact";
import { Route, Switch } from "wouter-preact";
import { tick } from "../design/icon";
import { NoSuchPage, Page } from "../design/page";
import { Loaded, Table } from "../design/states";
import { Workplace } from "../design/workplace";
import { node } from "../shared/node";
import { useAnswer } from "../shared/use_answer";
import { useEvents } from "../shared/use_events";

function Sagas() {
  const sagas = useAnswer((signal) => node.query("ListSagas", {}, { signal }), []);
  useEvents({ types: ["saga"] }, sagas.again);
  return (
    <Page title="Sagas">
      <Loaded from={sagas}>
        {({ items }) => <Table label="Sagas"><tbody>{items.map((one) => <tr key={one.id}><td>{one.id}</td><td>{one.status}</td></tr>)}</tbody></Table>}
      </Loaded>
    </Page>
  );
}

render(
  <Workplace name="Console" places={[{ name: "Sagas", href: "/console", icon: tick }]}>
    <Switch>
      <Route path="/console" component={Sagas} />
      <Route><NoSuchPage home="/console" /></Route>
    </Switch>
  </Workplace>,
  document.getElementById("app")!,
);
