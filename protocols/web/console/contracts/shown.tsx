// How to do without the console what it does.
import type { JSX } from "preact";
import { toast } from "../../design/toasts";
import { me, start } from "../../shared/who";
import type { Call } from "./calls";
import "./contracts.css";

/** As one word of a POSIX shell. */
export const quoted = (word: string): string => (/^[\w./:=@+,-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`);

function curlOf({ method = "GET", path, body }: Call): string {
  const who = start.believesNames ? quoted(`X-User-Id: ${me}`) : '"Authorization: Bearer $TOKEN"';
  const how = method === (body === undefined ? "GET" : "POST") ? [] : ["-X", method];
  return ["curl", ...how, quoted(location.origin + path), "-H", who, ...(body === undefined ? [] : ["--json", quoted(body)])].join(" ");
}

/** The words of a `bv` command that asks the node as a client, with who asks where names are believed. */
export const asMe = (...words: string[]): string[] => (start.believesNames ? [...words, "--user", me] : words);

function Line({ what, text }: { what: string; text: string }): JSX.Element {
  // Pages that are neither of this machine nor under TLS have no clipboard.
  const copy = () => navigator.clipboard.writeText(text).then(() => toast("Copied."), () => toast("The browser denied access to the clipboard."));
  return (
    <div class="line">
      <pre>{text}</pre>
      {navigator.clipboard && <button type="button" class="quiet small" aria-label={`Copy the ${what}`} onClick={() => void copy()}>Copy</button>}
    </div>
  );
}

export interface ShownProps {
  request?: Call | undefined;
  /** The words after `bv`. */
  line?: readonly string[] | undefined;
  /** What it says while it is closed. */
  label?: string;
}

/** The request of an act, and its `bv` line. */
export const Shown = ({ request, line, label = "From a terminal" }: ShownProps): JSX.Element => (
  <details class="shown">
    <summary>{label}</summary>
    <div class="stack tight">
      {request && <Line what="request" text={curlOf(request)} />}
      {line && <Line what="command line" text={["bv", ...line].map(quoted).join(" ")} />}
    </div>
  </details>
);
