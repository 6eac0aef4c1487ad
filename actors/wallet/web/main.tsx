import { type JSX, render } from "preact";
import { Route, Switch, useRoute } from "wouter-preact";
import { NoSuchPage, Page } from "../../../protocols/web/design/page";
import { Empty, Loaded, Refusal } from "../../../protocols/web/design/states";
import { reachable } from "../../../protocols/web/shared/node";
import { kept, workOffline } from "../../../protocols/web/shared/offline";
import { loggedIn, me } from "../../../protocols/web/shared/who";
import { Ask, Asked } from "./ask";
import { Frame } from "./frame";
import { Home } from "./home";
import { type LiveAccount, useAccount } from "./ledger/accounts";
import { purse } from "./ledger/icons";
import { Pay } from "./pay";
import { Payment } from "./payment";
import { Send } from "./send";
import { Statement } from "./statement";
import { TopUp } from "./top_up";
import { LogIn, OpenWallet } from "./welcome";

const Views = ({ wallet }: { wallet: LiveAccount }): JSX.Element => (
  <Switch>
    <Route path="/wallet"><Home wallet={wallet} /></Route>
    <Route path="/wallet/top-up"><TopUp wallet={wallet} /></Route>
    <Route path="/wallet/pay"><Pay wallet={wallet} /></Route>
    <Route path="/wallet/send"><Send wallet={wallet} /></Route>
    <Route path="/wallet/ask"><Ask wallet={wallet} /></Route>
    <Route path="/wallet/ask/:number">{({ number }) => <Asked wallet={wallet} number={number} />}</Route>
    <Route path="/wallet/statement"><Statement wallet={wallet} /></Route>
    <Route><NoSuchPage home="/wallet" /></Route>
  </Switch>
);

/** No balance is kept in the browser: an old one would mislead, and the next person at it could read it. */
const Offline = (): JSX.Element => <Page title="Your money"><Empty icon={purse}>It is shown as soon as there is a connection.</Empty></Page>;

function Wallet(): JSX.Element {
  // A payment's page has a stream of its own, and has to show what it knows also when the wallet can't be read.
  const [, payment] = useRoute("/wallet/payments/:id"), wallet = useAccount(me, !payment);
  if (payment) return <Frame open><Payment key={payment.id} id={payment.id} /></Frame>;
  if (wallet.value) return <Frame open><Refusal why={wallet.problem} onAgain={wallet.again} /><Views wallet={wallet.value} /></Frame>;
  if (wallet.problem?.status === 404) return <Frame><OpenWallet onOpened={wallet.again} /></Frame>;
  return <Frame>{reachable.value ? <Page title="Your money"><Loaded from={wallet}>{() => null}</Loaded></Page> : <Offline />}</Frame>;
}

workOffline();
render(loggedIn ? <Wallet /> : <Frame>{kept ? <Offline /> : <LogIn />}</Frame>, document.getElementById("app")!);
