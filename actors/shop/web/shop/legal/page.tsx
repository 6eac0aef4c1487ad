import type { JSX } from "preact";
import { NoSuchPage, Page } from "../../../../../protocols/web/design/page";
import { Loaded } from "../../../../../protocols/web/design/states";
import { legalTitles, type PageKind } from "../../shared/legal_pages";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { reader } from "../asking";
import "./page.css";

/** Splits the text at blank lines and around headings. Nothing else in it is markup. */
const blocksOf = (text: string): string[] =>
  text.replace(/\r\n?/g, "\n").split(/\n[ \t]*\n|^(# .*\S.*)$/m).map((block) => block?.trim()).filter(Boolean);

function Published({ kind }: { kind: PageKind }): JSX.Element {
  const page = useAnswer((signal) => reader().query("GetBvLegalText", { kind }, { signal }), [kind]);
  if (page.value?.text === "") return <NoSuchPage home="/shop" />;
  return (
    <article class="legal">
      <Page title={legalTitles()[kind]}>
        <Loaded from={page}>
          {({ text }) => <div class="stack">{blocksOf(text).map((block, index) => (block.startsWith("# ") ? <h2 key={index}>{block.slice(2)}</h2> : <p key={index}>{block}</p>))}</div>}
        </Loaded>
      </Page>
    </article>
  );
}

export const LegalPage = ({ kind }: { kind: string }): JSX.Element =>
  Object.hasOwn(legalTitles(), kind) ? <Published kind={kind as PageKind} /> : <NoSuchPage home="/shop" />;
