import type { JSX } from "preact";
import { tick } from "../../../../../protocols/web/design/icon";
import { Loaded } from "../../../../../protocols/web/design/states";
import type { ProductImport } from "../../../../../protocols/web/shared/client";
import { count } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { List, Tabs, useChoice } from "../../../../../protocols/web/design/admin/lists";

const adjustmentNames: Record<string, string> = {
  category_chosen: "One category chosen", category_missing: "No category", column_ignored: "Columns not imported", currency_assumed: "Currency assumed",
  family_changed: "Family changed", html_removed: "HTML removed", made_draft: "Imported as drafts", option_omitted: "Option left out",
  parent_missing: "Parent missing", picture_omitted: "Picture left out", pictures_not_fetched: "Pictures not downloaded", price_ignored: "Price ignored",
  price_rounded: "Price rounded", price_zero: "No price", row_skipped: "Row skipped", sale_end_ignored: "End of sale ignored", sale_price: "Sale price",
  sku_changed: "SKU changed", sku_duplicate: "Duplicate SKU", sku_generated: "SKU generated", sku_unquoted: "Apostrophe removed", stock_kept: "Stock not changed",
  stock_limited: "Stock out of range", stock_missing: "No stock", stock_untracked: "Untracked stock", tax_class: "Tax class", text_changed: "Text changed",
  text_shortened: "Text shortened",
};

interface ImportLinesProps {
  importId: string;
  counts: ProductImport.Counts;
  done: boolean;
}

/** The invalid lines of an import, with a tab for each kind of adjustment. */
export function ImportLines({ importId, counts, done }: ImportLinesProps): JSX.Element {
  const tallies = counts.adjustments ?? [];
  const tabs: Record<string, string> = {
    invalid: `Invalid lines (${count(counts.faulty)})`,
    ...Object.fromEntries(tallies.map((tally) => [tally.code, `${adjustmentNames[tally.code] ?? tally.code} (${count(tally.count)})`])),
  };
  const tab = useChoice("show", tabs), adjustments = tab !== "invalid", cursor = useQuery().get("cursor") || undefined;
  const lines = useAnswer(
    (signal) => node.query("ListImportFaults", { importId, cursor, adjustments, code: adjustments ? tab : undefined }, { signal }), [importId, tab, cursor, done], true);
  return (
    <>
      {tallies.length > 0 && <Tabs label="Invalid lines and adjustments" name="show" options={tabs} />}
      <Loaded from={lines}>
        {(page) => (
          <List label={adjustments ? "Adjustments" : "Invalid lines"} heads={["Line", "SKU", "Column", adjustments ? "Adjustment" : "What is wrong"]} of={page} icon={tick} none="All lines are valid.">
            {(note) => <tr key={`${note.line} ${note.column} ${note.message}`}><td>{note.line}</td><td class="clipped">{note.sku}</td><td>{note.column}</td><td class="roomy">{note.message}</td></tr>}
          </List>
        )}
      </Loaded>
    </>
  );
}
