import type { JSX } from "preact";
import "./social.css";

/** Without punctuation at its end, which more likely belongs to the sentence. */
const url = String.raw`https?://[^\s<>"\p{Cf}、。，]*[^\s<>"\p{Cf}、。，.,;:!?')\]]`;
const escaped = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|/]/g, "\\$&");

interface UserTextProps {
  text: string;
  /** Parts to highlight, such as mentions. */
  marks?: readonly string[];
  /** Of its links. */
  tabIndex?: number;
}

/** Plain text in any script and direction. Only HTTP URLs become links, and they show their own address. */
export function UserText({ text, marks = [], tabIndex }: UserTextProps): JSX.Element {
  const longestFirst = marks.toSorted((first, second) => second.length - first.length);
  const parts = text.split(new RegExp(`(${[url, ...longestFirst.map(escaped)].join("|")})`, "u"));
  return (
    <p class="user-text" dir="auto">
      {parts.map((part, index) => {
        if (index % 2 === 0) return part;
        return marks.includes(part) ? <mark key={index}>{part}</mark> : <a key={index} href={part} target="_blank" rel="noopener noreferrer nofollow ugc" tabIndex={tabIndex}>{part}</a>;
      })}
    </p>
  );
}
