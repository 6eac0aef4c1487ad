#include "actors/chat/sim/invariants.hpp"

#include <bitvelocity/stamp.hpp>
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

template <bool FormerMembersMayPost>
struct only_members_post {
  std::set<std::string> members;

  complaint on(const room::event& event) {
    if (const auto* evt = std::get_if<room::joined>(&event)) members.insert(evt->user);
    if (const auto* evt = std::get_if<room::left>(&event); evt && !FormerMembersMayPost) members.erase(evt->user);
    if (const auto* evt = std::get_if<room::banned>(&event); evt && !FormerMembersMayPost) members.erase(evt->user);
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
    if (!missed || missed->direct) return std::nullopt;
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

struct timeouts_hold {
  std::map<std::string, timestamp> ends;  ///< by user

  complaint on(const room::event& event) {
    if (const auto* evt = std::get_if<room::timeout_set>(&event)) {
      ends[evt->user] = evt->until;
      std::erase_if(ends, [&](const auto& entry) { return entry.second <= evt->at; });
    }
    const auto* post = std::get_if<room::posted>(&event);
    if (!post || time_of_stamp(post->stamp) >= ends[post->author]) return std::nullopt;
    return post->author + " posted " + post->message_id + " during a timeout";
  }
};

struct removals_finish {
  std::map<std::string, std::string> authors;  ///< of the messages that are not deleted, by room and ID
  std::set<std::string> due;

  complaint on(const happened<room::event>& fact) {
    if (const auto* post = std::get_if<room::posted>(&fact.event))
      authors.emplace(join_key({fact.id, post->message_id}), post->author);
    if (const auto* deletion = std::get_if<room::message_deleted>(&fact.event)) {
      authors[join_key({fact.id, deletion->message_id})].clear();
      due.erase(join_key({fact.id, deletion->message_id}));
    }
    if (const auto* start = std::get_if<room::removal_advanced>(&fact.event); start && start->next_id.empty())
      for (const auto& [key, author] : authors)
        if (author == start->user && key.starts_with(join_key({fact.id, ""}))) due.insert(key);
    return std::nullopt;
  }
  [[nodiscard]] complaint at_end() const {
    return due.empty() ? complaint() : *due.begin() + " remains although its author's messages were removed";
  }
};

struct direct_notified_once {
  reference expected;
  std::map<std::pair<std::string, std::string>, std::string> notified;  ///< the latest stamp, by room and user

  complaint on(const happened<room::event>& fact) {
    expected.apply(fact.id, fact.event);
    if (const auto* evt = std::get_if<room::left>(&fact.event)) notified.erase({std::string(fact.id), evt->user});
    return std::nullopt;
  }
  complaint on(const happened<user::event>& fact) {
    expected.apply(fact.id, fact.event);
    const auto* missed = std::get_if<user::mention_missed>(&fact.event);
    if (!missed || !missed->direct) return std::nullopt;
    const std::string user_id(fact.id);
    const auto previous = std::exchange(notified[{missed->room, user_id}], missed->stamp);
    if (expected.cursor_of(missed->room, user_id) >= previous) return std::nullopt;
    return user_id + " is notified again in " + missed->room + " before reading the previous message";
  }
};

}  // namespace

invariant make_members_invariant(bool with_regions) {
  const auto make = with_regions ? make_invariant<room::contract, only_members_post<true>>
                                 : make_invariant<room::contract, only_members_post<false>>;
  return make("chat_only_members_post", "A message's author is a member of its room.");
}

std::vector<invariant> make_invariants() {
  return {make_invariant<room::contract, posted_once>("chat_posted_once",
                                                      "A room has each message ID at most once from each region."),
          make_system_invariant<equals_reference<&reference::check_unread>, room::contract, user::contract>(
              "chat_unread_equals_recount", "Each member's unread and mention counts equal a recount."),
          make_system_invariant<equals_reference<&reference::check_history>, room::contract, user::contract>(
              "chat_history_follows_events", "A room's history has each message's latest text, and none if deleted."),
          make_system_invariant<notified_once, room::contract, user::contract, letter::contract>(
              "chat_mention_notified_once", "A mention causes at most one notification."),
          make_invariant<room::contract, timeouts_hold>("chat_timeouts_hold",
                                                        "Nobody posts in a room while they are timed out there."),
          make_system_invariant<removals_finish, room::contract>(
              "chat_removals_finish", "The removal of a user's messages deletes all that were posted before it."),
          make_system_invariant<direct_notified_once, room::contract, user::contract>(
              "chat_direct_notified_once", "Unread direct messages cause one notification until they are read.")};
}

}  // namespace bv::chat
