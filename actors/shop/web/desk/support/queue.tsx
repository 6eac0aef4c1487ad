import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Page } from "../../../../../protocols/web/design/page";
import { Loaded } from "../../../../../protocols/web/design/states";
import { moment } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import * as icons from "../icons";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { List, some, Tabs, useChoice } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";
import { agentName, CaseBadges, CaseLink, useTeam } from "./parts";
import { Availability, TeamCards } from "./team";

const casesCountedMax = 200;
const lists = { queue: "Queue", mine: "Mine", open: "All open", closed: "Closed" };
const whenEmpty = { queue: "The queue is empty.", mine: "No case is assigned to you.", open: "There are no open cases.", closed: "There are no closed cases." };

export function SupportQueue(): JSX.Element {
  const list = useChoice("list", lists), cursor = useQuery().get("cursor") || undefined, team = useTeam();
  const page = useAnswer((signal) => node.query("ListBvCases", { list, cursor }, { signal }), [list, cursor]);
  // A case that is assigned automatically leaves the queue at once, so every tab shows this count.
  const mine = useAnswer((signal) => node.query("ListBvCases", { list: "mine", limit: casesCountedMax }, { signal }), []);
  const unanswered = mine.value?.items.filter((state) => state.waitingSince).length ?? 0;
  useLive({ types: ["bv_case", "bv_support_team"] }, 3, () => [page, mine, team].forEach((answer) => answer.again()));
  return (
    <Page title="Support" acts={<Availability team={team} />}
      about={<p role="status">{unanswered > 0 ? <Link href="/desk/support?list=mine">{some(unanswered, "customer")} waiting for your answer</Link> : "None of your cases needs an answer."}</p>}>
      <div class="with-side">
        <div class="stack">
          <Tabs label="Cases" name="list" options={lists} />
          <Loaded from={page}>
            {(known) => (
              <List label={lists[list]} heads={["Case", "Status", "Agent", list === "queue" ? "Waiting since" : "Last change"]} of={known} icon={icons.speech} none={whenEmpty[list]}>
                {(state) => (
                  <tr key={state.id}>
                    <th scope="row" class="roomy"><CaseLink state={state} /></th>
                    <td><CaseBadges state={state} /></td>
                    <td class="clipped">{state.agent && agentName(team, state.agent, "You")}</td>
                    <td class="whole muted">{moment((list === "queue" && state.waitingSince) || state.updatedAt!)}</td>
                  </tr>
                )}
              </List>
            )}
          </Loaded>
        </div>
        <div class="stack"><TeamCards team={team} /></div>
      </div>
    </Page>
  );
}
