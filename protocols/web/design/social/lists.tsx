import type { ComponentChildren, JSX } from "preact";
import type { Pages } from "../../shared/use_pages";
import { Icon, lens } from "../icon";
import { Empty, Loaded } from "../states";
import "./social.css";

interface PagedListProps<Item> {
  pages: Pages<unknown, Item>;
  label: string;
  empty: string;
  class?: string;
  /** Returns an `li`. */
  children: (item: Item) => ComponentChildren;
}

export const PagedList = <Item,>({ pages, label, empty, class: names = "rows", children }: PagedListProps<Item>): JSX.Element => (
  <Loaded from={pages}>
    {({ items }) => (
      <>
        {items.length > 0 ? <ul class={`plain ${names}`} aria-label={label}>{items.map((item) => children(item))}</ul> : !pages.more && <Empty>{empty}</Empty>}
        {pages.more && <button type="button" onClick={pages.more}>Show more</button>}
      </>
    )}
  </Loaded>
);

export const SearchField = ({ label, onText, autofocus }: { label: string; onText: (text: string) => void; autofocus?: boolean }): JSX.Element => (
  <div class="search-field">
    <Icon of={lens} />
    <input type="search" dir="auto" aria-label={label} placeholder={label} autofocus={autofocus} onInput={(event) => onText(event.currentTarget.value.trim())} />
  </div>
);
