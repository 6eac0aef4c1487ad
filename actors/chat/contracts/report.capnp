# A user's report of a message. Only staff can read it. The read model keeps a copy of the message while the report is
# open.
@0xd12fa793d7944b6b;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::chat::report::wire");
$Bv.aggregate(name = "bv_chat_report", domain = "chat");

enum ChatReportReason {
  spam @0;
  abuse @1;
  illegal @2;
  other @3;
}

struct State $Bv.doc("A report of a chat message. ListBvChatReports returns the open ones with their messages.")
    $Bv.scope("bv_chat:moderate") {
  room @0 :Text;
  messageId @1 :Text;
  reporter @2 :Text;
  closed @3 :Bool;
}

struct Submit {
  room @0 :Text $Bv.entityId $Bv.example("\"tea\"");
  messageId @1 :Text $Bv.entityId $Bv.example("\"m-1\"");
  reason @2 :ChatReportReason;
  note @3 :Text $Bv.personal $Bv.maxLength(500) $Bv.example("\"It advertises a scam.\"");
}
struct Close {}

const messageUnknown :Bv.Rejection = (code = "message_unknown", why = "The room has no such message, or you cannot read it.");
const messageDeleted :Bv.Rejection = (code = "message_deleted", why = "The message was deleted.");
const alreadyReported :Bv.Rejection = (code = "already_reported", why = "You have an open report of this message.");
const tooManyReports :Bv.Rejection = (code = "too_many_reports", why = "You have 50 open reports.");
const reportExists :Bv.Rejection = (code = "report_exists", why = "A report with this ID exists.");
const reportUnknown :Bv.Rejection = (code = "report_unknown", why = "There is no such report.");
const ownNameRequired :Bv.Rejection = (code = "own_name_required", why = "The command cannot be sent on behalf of another user.");

struct Command {
  union {
    submit @0 :Submit $Bv.scope("bv_chat:write") $Bv.doc("Reports a message to staff. The room and the author are not told.")
        $Bv.rejects([.messageUnknown, .messageDeleted, .alreadyReported, .tooManyReports, .reportExists, .ownNameRequired])
        $Bv.route(method = "POST", path = "/api/bv/chat/reports", entity = generated, success = 201);
    close @1 :Close $Bv.scope("bv_chat:moderate") $Bv.doc("Closes a report and discards its copy of the message.")
        $Bv.rejects([.reportUnknown])
        $Bv.route(method = "POST", path = "/api/bv/chat/moderation/reports/{id}/close");
  }
}

struct Submitted {
  room @0 :Text;
  messageId @1 :Text;
  reporter @2 :Text;
  reason @3 :ChatReportReason;
  note @4 :Text $Bv.personal;
  # The message's picture, encrypted as in the room's event. A node without the room's shard has no other source for it.
  picture @5 :Text $Bv.internal;
}
struct Closed { by @0 :Text; }

struct Event {
  union {
    submitted @0 :Submitted;
    closed @1 :Closed;
  }
}
