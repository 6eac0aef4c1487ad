import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Field } from "../../../../../protocols/web/design/field";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded } from "../../../../../protocols/web/design/states";
import type { AskOptions, BvStorefront } from "../../../../../protocols/web/shared/client";
import { legalAddress, legalTitles, type PageKind } from "../../shared/legal_pages";
import { node } from "../../../../../protocols/web/shared/node";
import { defaultAccent } from "../../shared/palette";
import { pictureAddress } from "../../shared/pictures";
import type { Outcome } from "../../../../../protocols/web/shared/use_answer";
import { base64Of, randomId } from "../../../../../protocols/web/shared/bytes";
import { CommandForm, mistake } from "../../../../../protocols/web/design/admin/command";
import { Check, Input } from "../../../../../protocols/web/design/admin/fields";
import { Card } from "../../../../../protocols/web/design/admin/lists";
import type { Typed } from "../../../../../protocols/web/design/admin/typed";
import { useVersioned } from "../parts/versioned";
import "./storefront.css";

const entity = "bv_storefront/main";
const logoBytesMax = 1_000_000, pageLengthMax = 100_000;
const unset: BvStorefront.State = { appearance: { headline: "", tagline: "", logo: "", accentColour: "", bannerColour: "" }, pages: [], orderMail: { email: "" } };

interface Section {
  state: BvStorefront.State;
  change: ReturnType<typeof useVersioned>["change"];
}

/** A colour picker cannot be empty, so the text field holds the value. */
function ColourField({ label, name, hint, value, fallback }: { label: string; name: string; hint: string; value: string; fallback: string }): JSX.Element {
  const [colour, setColour] = useState(value);
  return (
    <div class="colour-field">
      <Field label={label} hint={hint}>
        <input name={name} value={colour} placeholder="Default" pattern="#[0-9A-Fa-f]{6}" title="# and six hexadecimal digits, such as #8a1c4a" autocomplete="off" onInput={(event) => setColour(event.currentTarget.value)} />
      </Field>
      <input type="color" aria-label={`Pick the ${label.toLowerCase()}`} value={/^#[\da-f]{6}$/i.test(colour) ? colour : fallback} onInput={(event) => setColour(event.currentTarget.value)} />
    </div>
  );
}

/** Returns the ID of the logo's picture. Each upload has a new ID, because browsers cache pictures. */
async function uploadLogo(typed: Typed, current: string): Promise<Outcome<string>> {
  const file = typed.file("logo");
  if (!file.name) return { ok: true, value: typed.checked("removeLogo") ? "" : current };
  if (file.size > logoBytesMax) return mistake("the logo is larger than 1 MB");
  const id = `logo-${randomId()}`, uploaded = await node.ask(`picture/${id}`, "upload", { content: base64Of(new Uint8Array(await file.arrayBuffer())), text: "" });
  return uploaded.ok ? { ok: true, value: id } : uploaded;
}

function Appearance({ state: { appearance }, change }: Section): JSX.Element {
  // No idempotency key: a second attempt has another picture ID, and the version check already prevents a repeat.
  async function save(typed: Typed): Promise<Outcome<unknown>> {
    const logo = await uploadLogo(typed, appearance.logo);
    if (!logo.ok) return logo;
    const chosen = { headline: typed.text("headline"), tagline: typed.text("tagline"), logo: logo.value, accentColour: typed.text("accentColour"), bannerColour: typed.text("bannerColour") };
    return change((version) => node.ask(entity, "setAppearance", chosen, version));
  }
  return (
    <Card title="Appearance">
      <CommandForm verb="Save the appearance" says="The appearance is saved." send={save}>
        <div class="fields">
          <Input label="Headline" name="headline" value={appearance.headline} maxLength={100} hint="On the home page." />
          <Input label="Tagline" name="tagline" value={appearance.tagline} maxLength={200} hint="Below the headline." />
        </div>
        <div class="fields">
          <ColourField label="Accent colour" name="accentColour" value={appearance.accentColour} fallback={defaultAccent} hint="Buttons and links." />
          <ColourField label="Banner colour" name="bannerColour" value={appearance.bannerColour} fallback="#e2f1eb" hint="Behind the headline." />
        </div>
        <p class="muted small">The storefront lightens or darkens these colours where text would be hard to read.</p>
        <div key={appearance.logo} class="stack tight">
          <Field label="Logo" hint="JPEG, PNG or WebP, up to 1 MB. It is shown 32 pixels high, next to the seller’s name."><input type="file" name="logo" accept="image/jpeg,image/png,image/webp" /></Field>
          {appearance.logo && <div class="row"><img class="current-logo" src={pictureAddress(appearance.logo, 480)} alt="The current logo" /><Check label="Remove the logo" name="removeLogo" /></div>}
        </div>
      </CommandForm>
    </Card>
  );
}

function OrderMail({ state, change }: Section): JSX.Element {
  const save = (typed: Typed, options: AskOptions) => change((version) => node.ask(entity, "setOrderMail", { email: typed.text("email") }, { ...options, ...version }));
  return (
    <Card title="New orders">
      <CommandForm verb="Save the address" says="The address is saved." send={save}>
        <Input label="E-mail address" name="email" type="email" value={state.orderMail.email} maxLength={254} hint="Receives a message for each paid order. Empty: no messages." />
      </CommandForm>
    </Card>
  );
}

function LegalPage({ kind, title, state, change }: Section & { kind: PageKind; title: string }): JSX.Element {
  const stored = state.pages.find((page) => page.kind === kind);
  const save = (typed: Typed, options: AskOptions) => change((version) => node.ask(entity, "setPage", { kind, text: typed.text("text") }, { ...options, ...version }));
  return (
    <Card title={title} acts={stored ? <a href={legalAddress(kind)} aria-label={`View ${title}`}>View</a> : <span class="badge warn">Not published</span>}>
      <CommandForm verb={`Save “${title}”`} says={`“${title}” is saved.`} send={save}>
        <Field label={`Text of “${title}”`} hint="Plain text. A blank line ends a paragraph, and a line that starts with “# ” is a heading. Empty: the page is not published.">
          <textarea name="text" rows={6} maxLength={pageLengthMax} defaultValue={stored?.text ?? ""} />
        </Field>
      </CommandForm>
    </Card>
  );
}

export function Storefront(): JSX.Element {
  const { answer, change } = useVersioned<BvStorefront.State>(async (signal) => {
    const response = await node.state(entity, { signal });
    return !response.ok && response.status === 404 ? { ok: true, value: unset, version: 0 } : response;
  }, entity);
  return (
    <Page title="Storefront" about="Appearance, order notifications and legal pages. Published pages are linked in the footer and at checkout.">
      <Loaded from={answer}>
        {(state) => (
          <div class="stack">
            <Appearance state={state} change={change} />
            <OrderMail state={state} change={change} />
            {Object.entries(legalTitles()).map(([kind, title]) => <LegalPage key={kind} kind={kind as PageKind} title={title} state={state} change={change} />)}
          </div>
        )}
      </Loaded>
    </Page>
  );
}
