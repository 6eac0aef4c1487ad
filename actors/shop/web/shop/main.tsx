import { render } from "preact";
import { Route, Switch } from "wouter-preact";
import { late } from "../../../../protocols/web/design/late";
import { NoSuchPage } from "../../../../protocols/web/design/page";
import { workOffline } from "../../../../protocols/web/shared/offline";
import { keepCart } from "./cart/cart";
import { Catalogue } from "./catalogue/catalogue";
import { Frame } from "./frame";
import { applySettings } from "./settings";
import { watchShopper, withRights } from "./shopper";
import { speakAsChosen } from "./words/language";

const Product = late(async () => (await import("./catalogue/product")).Product);
const Cart = late(async () => (await import("./cart/view")).CartView);
const Checkout = withRights(late(async () => (await import("./checkout/checkout")).Checkout));
const History = withRights(late(async () => (await import("./orders/history")).History));
const Order = withRights(late(async () => (await import("./orders/order")).OrderView));
const Cases = late(async () => (await import("./support/cases")).Cases);
const Case = late(async () => (await import("./support/case")).CaseView);
const LegalPage = late(async () => (await import("./legal/page")).LegalPage);

const Shop = () => (
  <Frame>
    <Switch>
      <Route path="/shop" component={Catalogue} />
      <Route path="/shop/products/:sku">{({ sku }) => <Product key={sku} sku={sku} />}</Route>
      <Route path="/shop/cart"><Cart /></Route>
      <Route path="/shop/checkout"><Checkout /></Route>
      <Route path="/shop/orders"><History /></Route>
      <Route path="/shop/orders/:id">{({ id }) => <Order key={id} id={id} />}</Route>
      <Route path="/shop/support"><Cases /></Route>
      <Route path="/shop/support/:id">{({ id }) => <Case key={id} id={id} />}</Route>
      <Route path="/shop/legal/:kind">{({ kind }) => <LegalPage key={kind} kind={kind} />}</Route>
      <Route><NoSuchPage home="/shop" /></Route>
    </Switch>
  </Frame>
);

applySettings();
void speakAsChosen().then(() => {
  render(<Shop />, document.getElementById("app")!);
  watchShopper();
  keepCart();
  workOffline();
});
