#pragma once

#include <doctest/doctest.h>

#include <map>

#include "base/schema/ordinal.hpp"
#include "include/bitvelocity/testing.hpp"
#include "protocols/webhook/courier/courier.hpp"
#include "protocols/webhooks_aggregates.hpp"
#include "tests/protocols/webhook/courier/paper_log.hpp"
#include "tests/protocols/webhook/note.hpp"

namespace bv::webhook::test {

using std::chrono_literals::operator""s, std::chrono_literals::operator""ms;

/// Opens whatever is sealed as "Ada", until she is erased.
struct adas_keys final : edge::personal_keys {
  bool erased = false;
  result<std::string> seal(std::string_view, std::string_view, std::string_view) override { return "sealed"; }
  std::string open(std::string_view) override { return erased ? "" : "Ada"; }
};

/// A courier between the real rules and a receiver, on a clock that jumps to whatever is next. The courier gets a turn only
/// when a node would give it one. Of notes' events it is sent `written`.
class courier_world {
 public:
  static constexpr std::size_t under_way_max = 8;
  struct request {
    std::string id, entity, body;
    std::uint64_t version;
    timestamp at;
    bool replayed;
  };

  explicit courier_world(std::uint64_t seed = 1) : chance(seed) {}

  runtime::random_source chance;
  paper_log log;
  const std::shared_ptr<adas_keys> keys = std::make_shared<adas_keys>();
  timestamp now = bv::test::start;
  endpoint::state state;
  std::vector<endpoint::event> facts;
  std::vector<request> requests;
  std::function<outcome(const request&)> receiver = [](const request&) { return outcome{204}; };
  unsigned reports_fail_percent = 0;  ///< half of them before they count, half after

  void create() { tell(endpoint::create{"https://partner.invalid", {"note.written"}, "secret", {}, {}, {"note"}}); }

  void tell(const endpoint::command& asked) {
    REQUIRE(ask(asked));
    take_up_state();
  }

  /// Gives the id that it would be sent with.
  std::string happen(std::size_t entity, bool wanted = true, std::string_view tenant = "default") {
    const auto key = entity_key::trusted(tenant, "note", std::to_string(entity));
    const auto event = wanted ? note::event{note::written{"sealed", "hidden", "tok"}} : note::event{note::folded{}};
    const auto& logged = log.append({.shard = storage::shard_id{static_cast<std::uint16_t>(entity % log.shard_count())},
                                     .entity = key,
                                     .version = ++versions_[key.text()],
                                     .ordinal = static_cast<std::uint16_t>(event.index()),
                                     .payload = note::contract::encode(event),
                                     .at = now});
    woken_ |= wanted;
    return std::to_string(logged.shard.value) + "-" + std::to_string(logged.offset.value);
  }

  /// All that was not reported is forgotten.
  void crash() {
    under_way_.clear();
    courier_ = courier::make({log, contracts_, keys}, "default", state, chance.next()).value();
    woken_ = true;
  }

  void pass(duration time) {
    const auto until = now + time;
    for (int turns = 0;; ++turns) {
      REQUIRE_MESSAGE(turns < 200'000, "the courier does not come to rest");
      if (std::exchange(woken_, false) && courier_) turn();
      if (woken_) continue;
      auto next = wakes_at_.value_or(until + 1s);
      if (!under_way_.empty()) next = std::min(next, under_way_.begin()->first);
      now = std::clamp(next, now, until);
      if (next > until) return;
      woken_ = true;
    }
  }

  [[nodiscard]] bool rests() const { return courier_->rests() && !wakes_at_; }
  template <class Fact>
  [[nodiscard]] auto count() const {
    return std::ranges::count(facts, schema::ordinal_of<endpoint::event, Fact>(), &endpoint::event::index);
  }
  /// Of the requests from the `first` on, in any order.
  [[nodiscard]] std::multiset<std::string> ids(std::size_t first = 0) const {
    std::multiset<std::string> all;
    for (; first < requests.size(); ++first) all.insert(requests[first].id);
    return all;
  }

 private:
  bool ask(const endpoint::command& asked) {
    const bv::test::known_facts none;
    const auto self = entity_key::trusted("default", "bv_webhook", "wh-1");
    const auto decided =
        rules_->handle(*held_, endpoint::contract::encode(asked), {now, self, facts.size(), "ada", "", 0, none});
    if (!decided) return false;
    for (const auto& one : *decided) REQUIRE(endpoint::contract::decode(one.payload, facts.emplace_back()));
    REQUIRE(endpoint::contract::decode(rules_->encode(*held_), state = {}));
    return true;
  }

  void take_up_state() {
    if (!courier_ || !courier_->follow(state)) crash();
    woken_ = true;
  }

  void turn() {
    while (!under_way_.empty() && under_way_.begin()->first <= now) {
      const auto [which, came] = under_way_.extract(under_way_.begin()).mapped();
      courier_->answered(which, came, now);
    }
    for (const auto& one : courier_->due(now, under_way_max)) {
      const auto& sent = *one.sent;
      requests.push_back(
          {std::string(sent.id), std::string(sent.key), std::string(sent.body), sent.version, now, one.replayed});
      under_way_.emplace(now + 1ms + duration{chance.below(200'000'000)}, std::pair{one, receiver(requests.back())});
    }
    REQUIRE(under_way_.size() <= under_way_max);
    REQUIRE_FALSE(courier_->take_trouble());
    if (const auto news = courier_->report_due(now)) hand_in(*news);
    wakes_at_ = courier_->wakes_at(now);
  }

  void hand_in(const endpoint::report& news) {
    REQUIRE(news.live.retries.size() <= connector::retries_max);
    const bool fails = chance.below(100) < reports_fail_percent, is_lost = fails && chance.below(2) == 0;
    if (!is_lost && !ask(news)) return crash();
    courier_->reported(!fails);
    take_up_state();
  }

  const std::unique_ptr<runtime::aggregate_type> rules_ = webhooks::make_endpoint();
  const std::unique_ptr<runtime::entity_state> held_ = rules_->create();
  const edge::contract_book contracts_{{&note::contract::reflection()}};
  std::map<std::string, std::uint64_t> versions_;
  std::unique_ptr<courier> courier_;
  std::multimap<timestamp, std::pair<parcel, outcome>> under_way_;
  std::optional<timestamp> wakes_at_;
  bool woken_ = false;
};

}  // namespace bv::webhook::test
