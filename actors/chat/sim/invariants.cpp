#include "actors/chat/sim/invariants.hpp"

#include <bitvelocity/system_invariant.hpp>
#include <bitvelocity/toolkit/letters.hpp>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "actors/chat/chat.hpp"
#include "actors/chat/sim/reference.hpp"

namespace bv::chat {
namespace {

namespace letter = notifications::letter;

/// Each region can accept its own copy of a message. A stamp ends with the region's number.
struct posted_once {
  std::set<std::pair<std::string, char>> message_ids;

  complaint on(const room::event& event) {
    const auto* post = std::get_if<room::posted>(&event);
    if (!post || message_ids.emplace(post->message_id, post->stamp.back()).second) return std::nullopt;
    return "the message " + post->message_id + " is posted twice";
  }
};

struct only_members_post {
  std::set<std::string> members;

  complaint on(const room::event& event) {
    if (const auto* evt = std::get_if<room::joined>(&event)) members.insert(evt->user);
    if (const auto* evt = std::get_if<room::left>(&event)) members.erase(evt->user);
    if (const auto* evt = std::get_if<room::banned>(&event)) members.erase(evt->user);
    const auto* post = std::get_if<room::posted>(&event);
    if (!post || members.contains(post->author)) return std::nullopt;
    return post->author + " posted " + post->message_id + " without being a member";
  }
};

/// Applies the events to the read model and to the reference, and compares them at the end.
template <complaint (reference::*Check)(const memory_view&) const>
struct equals_reference {
  memory_view model{make_chat_view()};
  reference expected;

  complaint on(const happened<room::event>& fact) { return apply<room::contract>(fact); }
  complaint on(const happened<user::event>& fact) { return apply<user::contract>(fact); }
  [[nodiscard]] complaint at_end() const { return (expected.*Check)(model); }

  template <class Contract>
  complaint apply(const happened<typename Contract::event_type>& fact) {
    expected.apply(fact.id, fact.event);
    const auto applied = model.apply<Contract>(fact);
    return applied ? complaint() : describe(applied.error());
  }
};

struct notified_once {
  std::set<std::string> unnotified;        ///< mentions, by user, room and stamp
  std::map<std::string, int> letters_due;  ///< by user

  complaint on(const happened<room::event>& fact) {
    if (const auto* post = std::get_if<room::posted>(&fact.event))
      for (const auto& user_id : post->mentions) unnotified.insert(join_key({user_id, fact.id, post->stamp}));
    return std::nullopt;
  }
  complaint on(const happened<user::event>& fact) {
    const auto* missed = std::get_if<user::mention_missed>(&fact.event);
    if (!missed) return std::nullopt;
    ++letters_due[std::string(fact.id)];
    if (unnotified.erase(join_key({fact.id, missed->room, missed->stamp})) == 1) return std::nullopt;
    return std::string(fact.id) + " is notified twice, or without a mention, in " + missed->room;
  }
  complaint on(const happened<letter::event>& fact) {
    const auto* written = std::get_if<letter::written>(&fact.event);
    if (!written || written->topic != notifications::topic::mentions) return std::nullopt;
    if (--letters_due[written->recipient] >= 0) return std::nullopt;
    return written->recipient + " has more notifications than missed mentions";
  }
};

}  // namespace

std::vector<invariant> make_invariants() {
  return {make_invariant<room::contract, posted_once>("chat_posted_once",
                                                      "A room has each message ID at most once from each region."),
          make_invariant<room::contract, only_members_post>("chat_only_members_post",
                                                            "A message's author is a member of its room."),
          make_system_invariant<equals_reference<&reference::check_unread>, room::contract, user::contract>(
              "chat_unread_equals_recount", "Each member's unread and mention counts equal a recount."),
          make_system_invariant<equals_reference<&reference::check_history>, room::contract, user::contract>(
              "chat_history_follows_events", "A room's history has each message's latest text, and none if deleted."),
          make_system_invariant<notified_once, room::contract, user::contract, letter::contract>(
              "chat_mention_notified_once", "A mention causes at most one notification.")};
}

}  // namespace bv::chat
