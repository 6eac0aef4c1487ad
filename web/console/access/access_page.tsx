import type { JSX } from "preact";
import { Page } from "../../design/page";
import { start } from "../../shared/who";
import { Trail } from "./trail";
import { Why } from "./why";

export const AccessPage = (): JSX.Element => (
  <Page title="Access decisions" about="What was refused or took a privilege, and why.">
    <Why />
    <section class="stack">
      <h2>Audit trail</h2>
      {start.believesNames ? <p class="notice">This node believes any name, and so keeps no trail. It does in auth mode <code>jwt</code>.</p> : <Trail />}
    </section>
  </Page>
);
