import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Link, useSearch } from "wouter-preact";
import { Page } from "../../../../protocols/web/design/page";
import { Avatar } from "../../../../protocols/web/design/social/avatar";
import { PagedList, SearchField } from "../../../../protocols/web/design/social/lists";
import { counted } from "../../../../protocols/web/shared/counted";
import { node } from "../../../../protocols/web/shared/node";
import { usePages, useSettled } from "../../../../protocols/web/shared/use_pages";
import { profileAddress } from "../types";
import { RelationButton } from "./relation_button";

const lists = {
  everyone: { name: "Everyone", empty: "Nobody else has a profile yet." },
  following: { name: "Following", empty: "You do not follow anyone yet." },
  followers: { name: "Followers", empty: "Nobody follows you yet." },
  muted: { name: "Muted", empty: "You have not muted anyone." },
  blocked: { name: "Blocked", empty: "You have not blocked anyone." },
};

export function PeoplePage(): JSX.Element {
  const named = new URLSearchParams(useSearch()).get("list") ?? "", relation = Object.hasOwn(lists, named) ? (named as keyof typeof lists) : "everyone";
  const [typed, setTyped] = useState(""), text = useSettled(typed);
  const pages = usePages((cursor, signal) => node.query("ListBvFeedPeople", { relation, text, cursor }, { signal }), (page) => page.items, [relation, text]);
  return (
    <Page title="People">
      <div class="stack">
        <nav class="segments" aria-label="Lists">
          {Object.entries(lists).map(([key, { name }]) => <Link key={key} class="button" href={`/feed/people?list=${key}`} aria-current={key === relation ? "true" : undefined}>{name}</Link>)}
        </nav>
        <SearchField label="Search by name" onText={setTyped} />
        <div class="card stack">
          <PagedList pages={pages} label="People" empty={text ? "Nobody in this list has this name." : lists[relation].empty}>
            {(person) => (
              <li key={person.id}>
                <Avatar id={person.id} name={person.name} />
                <div class="grow byline-stack">
                  <Link class="one-line" href={profileAddress(person.id)}><bdi>{person.name || "Removed user"}</bdi></Link>
                  <span class="one-line small muted">{counted(person.posts, "post")}{person.bio && <> · <bdi>{person.bio}</bdi></>}</span>
                </div>
                <RelationButton person={person} relation={relation === "muted" ? "muted" : person.blocked ? "blocked" : "following"} />
              </li>
            )}
          </PagedList>
        </div>
      </div>
    </Page>
  );
}
