import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Link } from "wouter-preact";
import { submitted } from "../../../../protocols/web/design/field";
import { QueuedStatus } from "../../../../protocols/web/design/social/queued_status";
import { TextArea } from "../../../../protocols/web/design/social/text_area";
import { UserText } from "../../../../protocols/web/design/social/user_text";
import { useDraft } from "../../../../protocols/web/shared/draft";
import { reachable } from "../../../../protocols/web/shared/node";
import { keyOf, postAddress, postCharactersMax, type PostRef } from "../types";
import { outbox } from "./outbox";

/** For a post, or with `parent` for a comment. Below it is what has not been sent; on the home page that includes comments. */
export function Composer({ parent }: { parent?: PostRef }): JSX.Element {
  const [text, setText] = useDraft(`feed/${parent ? keyOf(parent) : ""}`), [error, setError] = useState<string>();
  const queued = outbox.items.value.filter(({ content }) => !parent || (content.parent && keyOf(content.parent) === keyOf(parent)));
  const submit = submitted(() => {
    const failure = text.trim() ? outbox.add({ text: text.trim(), parent }) : "Write something first.";
    setError(failure);
    if (!failure) setText("");
  });
  return (
    <>
      <form class="card stack tight" onSubmit={submit}>
        <TextArea label={parent ? "Your comment" : "Your post"} placeholder={parent ? "Write a comment" : "What is new?"} rows={2}
          text={text} onText={(typed) => { setText(typed); setError(undefined); }} charactersMax={postCharactersMax} />
        <div class="row end">
          {error && <p class="grow small rejection" role="alert">{error}</p>}
          <button class="primary">{parent ? "Comment" : "Post"}</button>
        </div>
      </form>
      {queued.map((item) => {
        const elsewhere = !parent && item.content.parent;
        return (
          <div key={item.id} class="card stack tight queued">
            {elsewhere && <Link class="small" href={postAddress(elsewhere)}>Comment on a post</Link>}
            <UserText text={item.content.text} />
            <QueuedStatus item={item} outbox={outbox} connected={reachable.value}
              onEdit={elsewhere ? undefined : (content) => setText([text, content.text].filter(Boolean).join("\n"))} />
          </div>
        );
      })}
    </>
  );
}
