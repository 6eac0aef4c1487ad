import type { JSX } from "preact";
import { Link } from "wouter-preact";
import type { Saga } from "../../shared/client";
import { queryOf } from "../contracts/calls";

/** Each links to the runs that have it. */
export const Attributes = ({ of }: { of: readonly Saga.Attribute[] }): JSX.Element => (
  <ul class="plain used">
    {of.map(({ name, value }) => <li key={name}><Link href={`/console/sagas${queryOf({ attribute: `${name}=${value}` })}`}>{name}={value}</Link></li>)}
  </ul>
);
