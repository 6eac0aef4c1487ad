import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Avatar } from "../../../../protocols/web/design/social/avatar";
import { PagedList, SearchField } from "../../../../protocols/web/design/social/lists";
import { Refusal } from "../../../../protocols/web/design/states";
import { node } from "../../../../protocols/web/shared/node";
import { type Outcome, useAct } from "../../../../protocols/web/shared/use_answer";
import { usePages, useSettled } from "../../../../protocols/web/shared/use_pages";
import { me } from "../../../../protocols/web/shared/who";
import { labelOf } from "../names";
import type { Person } from "../types";

/** Display names are not unique, so the ID is shown too. */
export const PersonLine = ({ person }: { person: Person }): JSX.Element => (
  <>
    <Avatar {...person} />
    <span class="grow">
      <span class="one-line"><bdi>{labelOf(person)}</bdi></span>
      <span class="one-line small muted">{person.online && "Online · "}{person.id}</span>
    </span>
  </>
);

interface PickerProps {
  verb: string;
  pick: (person: Person) => Promise<Outcome<unknown>>;
  onPicked: (person: Person) => void;
}

function Matches({ text, verb, pick, onPicked }: PickerProps & { text: string }): JSX.Element {
  const picking = useAct();
  const pages = usePages((cursor, signal) => node.query("FindBvChatUsers", { q: text, cursor }, { signal }), (page) => page.items.filter(({ id }) => id !== me), [text]);
  return (
    <>
      <Refusal why={picking.problem} />
      <PagedList pages={pages} label="People" empty="Nobody has this name.">
        {(person) => (
          <li key={person.id}>
            <PersonLine person={person} />
            <button type="button" class="small" aria-label={`${verb} ${labelOf(person)}`}
              onClick={() => void picking.run(() => pick(person)).then((done) => done && onPicked(person))}>{verb}</button>
          </li>
        )}
      </PagedList>
    </>
  );
}

export function PeoplePicker(props: PickerProps): JSX.Element {
  const [typed, setTyped] = useState(""), text = useSettled(typed);
  return (
    <>
      <SearchField label="Name or user ID" onText={setTyped} autofocus />
      {text ? <Matches text={text} {...props} /> : <p class="small muted">You can find everyone who has chosen a display name.</p>}
    </>
  );
}
