import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { become, loggedIn, loginAddress, me, start } from "../shared/who";
import { t } from "../shared/words";
import { Dialog } from "./dialog";
import { Field, submitted } from "./field";
import { Icon, person } from "./icon";

/** The way to the login or to one's account; where the node believes names, to another name. */
export function Account(): JSX.Element {
  const [choosing, choose] = useState(false);
  if (!start.believesNames)
    return (
      <a class="button quiet account" href={loggedIn ? "/auth/account" : loginAddress()}>
        <Icon of={person} /><span>{loggedIn ? t("Account") : t("Log in")}</span>
      </a>
    );
  return (
    <>
      <button type="button" class="quiet account" onClick={() => choose(true)}><Icon of={person} /><span>{me}</span></button>
      {choosing && (
        <Dialog title={t("Who are you?")} onClose={() => choose(false)}>
          <form class="stack" onSubmit={submitted((field) => become(field("name")))}>
            <Field label={t("Name")} hint={t("This node runs without logins and accepts any name.")}>
              <input name="name" defaultValue={me} required maxLength={128} pattern="[A-Za-z0-9._:~@+\-]+" autocapitalize="off" autofocus />
            </Field>
            <button class="primary">{t("Continue")}</button>
          </form>
        </Dialog>
      )}
    </>
  );
}
