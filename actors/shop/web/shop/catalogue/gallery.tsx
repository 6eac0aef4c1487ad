import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Browse } from "../../../../../protocols/web/shared/client";
import { sourcesOf } from "../../shared/pictures";
import { t } from "../../../../../protocols/web/shared/words";
import { Picture } from "./parts";

export function Gallery({ article }: { article: Browse.Article }): JSX.Element {
  const [place, setPlace] = useState(0), { pictures } = article, shown = pictures[place];
  return (
    <div class="gallery">
      {shown ? <img class="picture" alt={shown.text || article.name} fetchpriority="high" sizes="(min-width: 45rem) min(50vw, 40rem), 92vw" {...sourcesOf(shown)} />
        : <Picture of={article} sizes="" />}
      {pictures.length > 1 && (
        <div class="row">
          {pictures.map((one, its) => (
            <button key={one.url} type="button" aria-label={t("Picture {place} of {count}", { place: its + 1, count: pictures.length })} aria-pressed={its === place} onClick={() => setPlace(its)}>
              <Picture of={{ name: article.name, pictures: [one] }} sizes="4.5rem" />
            </button>
          ))}
        </div>
      )}
    </div>
  );
}
