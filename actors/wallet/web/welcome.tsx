// What stands before a wallet: the login, and opening one.
import type { ComponentChildren, JSX } from "preact";
import { submitted } from "../../../protocols/web/design/field";
import { Icon } from "../../../protocols/web/design/icon";
import { Heading } from "../../../protocols/web/design/page";
import { Refusal } from "../../../protocols/web/design/states";
import { node } from "../../../protocols/web/shared/node";
import { useAct } from "../../../protocols/web/shared/use_answer";
import { loginAddress } from "../../../protocols/web/shared/who";
import { CurrencyField } from "./ledger/fields";
import { purse } from "./ledger/icons";

const Welcome = ({ title, children }: { title: string; children: ComponentChildren }): JSX.Element => (
  <div class="card stack welcome">
    <span class="disc"><Icon of={purse} /></span>
    <Heading title={title} />
    <p class="muted">Pay at the till with your camera, send money to friends, and see it arrive the moment it does.</p>
    {children}
  </div>
);

export const LogIn = (): JSX.Element => <Welcome title="Your wallet"><a class="button primary" href={loginAddress()}>Log in to continue</a></Welcome>;

export function OpenWallet({ onOpened }: { onOpened: () => void }): JSX.Element {
  const { busy, problem, run } = useAct();
  const open = submitted(async (field) => (await run(() => node.ask("account", "open", { currency: field("currency") }))) && onOpened());
  return (
    <Welcome title="Open your wallet">
      <form class="stack" onSubmit={open}>
        <CurrencyField hint="A wallet has one currency, and pays only in that." />
        <Refusal why={problem} />
        <button class="primary" aria-disabled={busy}>Open the wallet</button>
      </form>
    </Welcome>
  );
}
