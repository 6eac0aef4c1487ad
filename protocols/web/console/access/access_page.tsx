import type { JSX } from "preact";
import { Page } from "../../design/page";
import { start } from "../../shared/who";
import { Trail } from "./trail";
import { Why } from "./why";

export const AccessPage = (): JSX.Element => (
  <Page title="Access decisions" about="Denied and privileged requests, with their reasons.">
    <Why />
    <section class="stack">
      <h2>Audit trail</h2>
      {start.believesNames ? <p class="notice">This node accepts any user ID and keeps no audit trail. Auditing requires auth mode <code>jwt</code>.</p> : <Trail />}
    </section>
  </Page>
);
