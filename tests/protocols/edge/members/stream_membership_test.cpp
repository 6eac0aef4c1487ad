// covers: runtime/read_models/membership_periods.cpp
#include "protocols/edge/members/stream_membership.hpp"

#include <set>

#include "tests/base/schema/property.hpp"
#include "tests/protocols/edge/members/club_node.hpp"

namespace bv::edge::club {
namespace {

using change_list = std::vector<runtime::membership_change>;
using storage::event_offset;

/// The changes of an entity's events at the offsets 1, 2 and so on.
std::vector<change_list> arbitrary_history() {
  std::vector<change_list> history(*rc::gen::inRange<std::size_t>(1, 60));
  for (auto& changes : history)
    for (const auto* principal : {"ada", "bob", ""})
      if (const auto draw = *rc::gen::resize(100, rc::gen::inRange(0, 6)); draw < 2)
        changes.push_back({principal, draw == 0});
  return history;
}

/// The reference: the members after the event at `offset`, found by replaying the history.
std::set<std::string> members_after(const std::vector<change_list>& history, std::size_t offset) {
  std::set<std::string> members;
  for (const auto& changes : std::span(history).first(offset))
    for (const auto& change : changes)
      change.joins ? void(members.insert(change.principal)) : void(members.erase(change.principal));
  return members;
}

/// As member_index does it: rows that have a part of the history, then the events from some earlier offset on.
void load(stream_membership& stream, const std::vector<change_list>& history) {
  const auto in_rows = *rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, history.size() + 1));
  std::map<std::string, runtime::membership_periods> rows;
  for (std::size_t offset = 1; offset <= in_rows; ++offset)
    for (const auto& change : history[offset - 1]) rows[change.principal].apply(event_offset{offset}, change.joins);
  stream.restore(key("tea"), "ada", runtime::membership_periods::decode(rows["ada"].encode()));
  if (stream.entity()) stream.restore(key("tea"), "", runtime::membership_periods::decode(rows[""].encode()));
  for (auto offset = *rc::gen::inRange<std::size_t>(1, in_rows + 2); offset <= history.size(); ++offset)
    stream.record(key("tea"), event_offset{offset}, history[offset - 1]);
}

}  // namespace

TEST_CASE("stream membership: a stream by type shows the events before or after which its principal is a member") {
  testing::property([] {
    const auto history = arbitrary_history();
    stream_membership stream("default", "ada", contracts());
    load(stream, history);
    for (std::size_t offset = 1; offset <= history.size(); ++offset)
      RC_ASSERT(stream.shows(key("tea"), event_offset{offset}) ==
                (members_after(history, offset - 1).contains("ada") || members_after(history, offset).contains("ada")));
    RC_ASSERT(stream.shows_now(key("tea")) == members_after(history, history.size()).contains("ada"));
    RC_ASSERT(!stream.shows(key("coffee"), event_offset{1}));
  });
}

TEST_CASE("stream membership: a stream of one entity ends with the first event that takes the access away") {
  testing::property([] {
    const auto history = arbitrary_history();
    const auto can_read = [&](std::size_t offset) {
      const auto members = members_after(history, offset);
      return members.contains("ada") || members.contains("");
    };
    const auto admitted_at = *rc::gen::inRange<std::size_t>(1, history.size() + 1);
    stream_membership stream(key("tea"), "ada", event_offset{admitted_at});
    load(stream, history);
    bool ended = false;
    for (std::size_t offset = 1; offset <= history.size(); ++offset) {
      RC_ASSERT(stream.shows(key("tea"), event_offset{offset}) == !ended);
      ended = ended || (offset >= admitted_at && !can_read(offset));
      RC_ASSERT(stream.shows_after(key("tea"), event_offset{offset}) == !ended);
    }
    RC_ASSERT(stream.shows_now(key("tea")) == !ended);
  });
}

TEST_CASE("stream membership: a membership does not count for the same name in another tenant") {
  stream_membership stream("default", "ada", contracts());
  const auto foreign = key("tea", "club", "acme");
  stream.record(foreign, event_offset{1}, change_list{{"ada", true}});
  CHECK_FALSE(stream.shows(foreign, event_offset{1}));
}

TEST_CASE("membership periods: only the newest are kept, and the events of older ones are hidden") {
  runtime::membership_periods periods;
  for (std::uint64_t offset = 1; offset <= 2 * (periods.periods_max + 1); ++offset)
    periods.apply(event_offset{offset}, offset % 2 == 1);
  CHECK_FALSE(periods.includes(event_offset{2}));
  CHECK(periods.includes(event_offset{3}));
}

}  // namespace bv::edge::club
