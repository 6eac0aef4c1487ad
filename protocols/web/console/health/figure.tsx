import type { JSX } from "preact";
import { Link } from "wouter-preact";
import "./health.css";

/** An item of a list with the class `figures`. */
export const Figure = ({ name, value, note, href }: { name: string; value: string | undefined; note: string; href?: string }): JSX.Element => (
  <li class="card figure">
    <span class="small muted">{href ? <Link href={href}>{name}</Link> : name}</span>
    <strong>{value ?? "…"}</strong>
    <span class="small muted">{note}</span>
  </li>
);
