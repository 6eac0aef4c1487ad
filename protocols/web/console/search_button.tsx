import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { navigate } from "wouter-preact/use-browser-location";
import { Dialog } from "../design/dialog";
import { Field, submitted } from "../design/field";
import { Icon, lens } from "../design/icon";

const open = signal(false);

addEventListener("keydown", (key) => {
  const typing = key.target instanceof Element && key.target.closest('input:not([type="range"]), textarea, select, dialog');
  if (key.key !== "/" || key.ctrlKey || key.metaKey || typing) return;
  key.preventDefault();
  open.value = true;
});

export const SearchButton = (): JSX.Element => (
  <button type="button" class="search-button" aria-keyshortcuts="/" onClick={() => (open.value = true)}>
    <Icon of={lens} />Find an id<kbd aria-hidden="true">/</kbd>
  </button>
);

const search = submitted((field) => {
  open.value = false;
  navigate(`/console/search?id=${encodeURIComponent(field("id"))}`);
});

/** Apart from its button, which a narrow screen hides with all that is in it. */
export const SearchDialog = (): JSX.Element | null => open.value ? (
  <Dialog title="Find an id" onClose={() => (open.value = false)}>
    <form class="stack" onSubmit={search}>
      <Field label="Id" hint="Of an entity, a saga or a trace; or TYPE/ID.">
        <input name="id" required pattern=".*\S.*" maxLength={200} autocapitalize="off" autocomplete="off" spellcheck={false} autofocus />
      </Field>
      <button class="primary">Find</button>
    </form>
  </Dialog>
) : null;
