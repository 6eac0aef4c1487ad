// covers: runtime/log/event_window.cpp
#include "runtime/log/event_window.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

using namespace bv;
using namespace bv::runtime;
using bv::storage::event_offset;

namespace {

constexpr std::uint64_t log_end = 100;
constexpr std::uint64_t page_length = 7;

/// Every third event of the log is of no interest; the others are of four entities.
bool is_wanted(std::uint64_t offset) { return offset % 3 != 0; }
std::string entity_at(std::uint64_t offset) { return std::to_string(offset / 3 % 4); }

logged_event event_at(std::uint64_t offset) {
  return {.shard = {},
          .offset = event_offset{offset},
          .entity = entity_key::trusted("default", "counter", entity_at(offset)),
          .version = 1,
          .ordinal = 0,
          .payload = {},
          .at = {},
          .principal = {},
          .trace = {},
          .correlation = {}};
}

/// Reads a log through a window as a subscription does; the test says what becomes of each event, and when.
struct reader {
  explicit reader(follow_rules by) : rules(by), window(by) { go_on(); }

  void go_on() {
    if (window.has_room() && window.read_until().value < log_end) {
      event_page page;
      page.through = event_offset{std::min(window.read_until().value + page_length, log_end)};
      for (auto at = window.read_until().value + 1; at <= page.through.value; ++at)
        if (is_wanted(at)) page.events.push_back(event_at(at));
      window.add(std::move(page));
      if (window.empty()) window.advance();
    }
    window.hand_over([this](auto& one) {
      one.given = true;
      under_way.push_back(window.place_of(one));
    });
  }

  void answer(std::size_t which, bool well) {
    if (under_way.empty()) return go_on();
    const auto at = under_way.begin() + static_cast<std::ptrdiff_t>(which % under_way.size());
    const auto place = *at;
    under_way.erase(at);
    auto* const one = window.find(place);
    if (well) take_effect(place);
    if (!one) return;
    if (!well) return under_way.push_back(place);
    one->done = true;
    window.advance();
    go_on();
  }

  void take_effect(const event_window::place& at) {
    done.insert(at.offset.value);
    if (!rules.one_by_one || at.lead != lead) return;
    auto& last = last_of[entity_at(at.offset.value)];
    in_order = in_order && at.offset > last;
    last = at.offset;
  }

  void lead_again(std::uint64_t heard_too_little) {
    const auto cursor = window.cursor().value;
    window.end();
    window.begin(event_offset{cursor - std::min(cursor, heard_too_little)});
    ++lead;
    last_of.clear();
    go_on();
  }

  /// All up to the cursor have taken effect.
  [[nodiscard]] bool left_nothing_out() const {
    for (std::uint64_t at = 1; at <= window.cursor().value; ++at)
      if (is_wanted(at) && !done.contains(at)) return false;
    return true;
  }

  const follow_rules rules;
  event_window window;
  std::vector<event_window::place> under_way;  ///< of earlier leads too
  std::set<std::uint64_t> done;
  std::map<std::string, event_offset> last_of;  ///< by entity, in this lead
  std::uint64_t lead = 0;
  bool in_order = true;
};

}  // namespace

TEST_CASE("event window: whatever fails, is late or comes again, nothing is passed over, and all ends") {
  CHECK(rc::check([](const std::vector<std::uint8_t>& fates, bool one_by_one) {
    reader of({.under_way_max = 1 + fates.size() % 9, .one_by_one = one_by_one});
    for (const auto fate : fates) {
      if (fate % 16 == 0)
        of.lead_again(fate / 16);
      else
        of.answer(fate / 4, fate % 4 != 1);
      RC_ASSERT(of.left_nothing_out());
    }
    for (std::uint64_t i = 0; i < 100 * log_end && of.window.cursor().value < log_end; ++i) of.answer(i, true);
    RC_ASSERT(of.window.cursor().value == log_end);
    RC_ASSERT(of.left_nothing_out());
    RC_ASSERT(of.in_order);
  }));
}

TEST_CASE("event window: one entity's events wait for the one that fails, those of others go on") {
  reader of({.under_way_max = 20, .one_by_one = true});
  const auto failing = of.under_way.front().offset;
  const auto other = [&] {
    return std::ranges::find_if(of.under_way, [&](auto& one) { return one.offset != failing; });
  };
  while (other() != of.under_way.end()) of.answer(static_cast<std::size_t>(other() - of.under_way.begin()), true);
  CHECK(of.done.size() == 14);  // of 20, six are of that entity
  for (const auto offset : of.done) CHECK(entity_at(offset) != entity_at(failing.value));
  CHECK(of.window.cursor() < failing);
  of.answer(0, true);
  CHECK(of.window.cursor() >= failing);
  CHECK(other() != of.under_way.end());
}
