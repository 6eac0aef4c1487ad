# The support team: its agents, and how soon it must answer. A tenant has one, with the ID `main`.
@0xd8092f4ac999a57a;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::support::team::wire");
$Bv.aggregate(name = "bv_support_team", domain = "support");

struct Agent {
  id @0 :Text $Bv.doc("The agent's principal.");
  name @1 :Text $Bv.personal;
  available @2 :Bool $Bv.doc("New cases are assigned to the agent automatically.");
}

struct State $Bv.doc("The support team.")
    $Bv.route(method = "GET", path = "/api/bv/support/teams/{id}") $Bv.scope("bv_support:answer") {
  agents @0 :List(Agent) $Bv.key("id");
  answerWithinSeconds @1 :UInt32 = 3600 $Bv.doc("A case that waits this long for an answer is escalated.");
}

struct SetAvailability {
  name @0 :Text $Bv.personal $Bv.minLength(1) $Bv.maxLength(60) $Bv.example("\"Mia\"") $Bv.doc("Shown to other agents.");
  available @1 :Bool = true;
}
struct RemoveAgent { agent @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.example("\"mia\""); }
struct MarkUnavailable { agent @0 :Text; }
struct SetDeadline { answerWithinSeconds @0 :UInt32 $Bv.min(1) $Bv.max(604800) $Bv.example("1800"); }

const teamUnknown :Bv.Rejection = (code = "team_unknown", why = "The support team's ID must be `main`.");
const teamFull :Bv.Rejection = (code = "team_full", why = "The support team has the maximum number of agents.");

struct Command {
  union {
    setAvailability @0 :SetAvailability $Bv.scope("bv_support:answer") $Bv.rejects([.teamUnknown, .teamFull])
        $Bv.doc("Adds you to the team, and sets whether cases are assigned to you. Becoming available assigns up to 10 waiting cases.")
        $Bv.route(method = "PUT", path = "/api/bv/support/teams/{id}/availability");
    removeAgent @1 :RemoveAgent $Bv.scope("bv_support:answer") $Bv.rejects([.teamUnknown])
        $Bv.doc("Removes an agent from the team. Each of the agent's cases is queued when its customer writes.")
        $Bv.route(method = "DELETE", path = "/api/bv/support/teams/{id}/agents/{agent}");
    setDeadline @2 :SetDeadline $Bv.scope("shop:write") $Bv.rejects([.teamUnknown])
        $Bv.doc("Sets how soon a case must be answered. Running deadlines do not change.")
        $Bv.route(method = "PUT", path = "/api/bv/support/teams/{id}/deadline");
    markUnavailable @3 :MarkUnavailable $Bv.internal $Bv.rejects([.teamUnknown])
        $Bv.doc("Sent when an agent misses a deadline.");
  }
}

struct AvailabilitySet { agent @0 :Agent; }
struct AgentRemoved { agent @0 :Text; }
struct CasesOffered { agent @0 :Text; cases @1 :List(Text); }
struct DeadlineSet { answerWithinSeconds @0 :UInt32; }

struct Event {
  union {
    availabilitySet @0 :AvailabilitySet;
    agentRemoved @1 :AgentRemoved;
    deadlineSet @2 :DeadlineSet;
    casesOffered @3 :CasesOffered $Bv.doc("The agent gets those of these cases that are still waiting.");
  }
}
