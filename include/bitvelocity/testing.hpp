// Given/when/then tests of an aggregate's handlers, with doctest.
#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/schema/contract.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/refusal.hpp"

namespace bv::test {

/// The initial time of every test: 2026-11-21T08:00:00Z.
inline constexpr timestamp start{1'795'248'000'000'000'000};

/// Read model rows and settings supplied by a test.
class known_facts final : public runtime::facts {
 public:
  std::optional<bytes> find(std::string_view projection, std::string_view key) const override {
    const auto at = rows_.find({std::string(projection), std::string(key)});
    return at == rows_.end() ? std::nullopt : std::optional(at->second);
  }
  void put(std::string projection, std::string key, bytes row) {
    rows_[{std::move(projection), std::move(key)}] = std::move(row);
  }

 private:
  std::map<std::pair<std::string, std::string>, bytes> rows_;
};

/// Tests a business rule: past events, a command and the expected outcome. It calls the type-erased aggregate, so the
/// contract, encoding and handlers are tested as the runtime uses them.
///
///   order.given({order_placed}).at(start + 30min).when(expire{}).then({cancelled{"unpaid", start + 30min}});
///
/// The state is kept after `then` and `rejected`, so a test can continue with another command.
template <class Contract>
class scenario {
 public:
  using state = typename Contract::state_type;
  using command = typename Contract::command_type;
  using event = typename Contract::event_type;

  scenario(std::unique_ptr<runtime::aggregate_type> type, std::string_view name, std::string_view id)
      : type_(std::move(type)), self_(entity_key::trusted("default", name, id)), held_(type_->create()) {}

  /// Tests the entity `id`.
  scenario(std::unique_ptr<runtime::aggregate_type> type, std::string_view id)
      : scenario(std::move(type), Contract::reflection().name(), id) {}

  /// Applies past events.
  scenario& given(const std::vector<event>& history) {
    for (const auto& one : history) REQUIRE(type_->replay(*held_, Contract::encode(one)));
    version_ += history.size();
    return *this;
  }
  /// Sets the time for subsequent commands.
  scenario& at(timestamp now) {
    now_ = now;
    return *this;
  }
  /// Sets the caller of subsequent commands.
  scenario& by(std::string principal) {
    principal_ = std::move(principal);
    by_operator_ = false;
    return *this;
  }
  /// Makes the current caller an operator.
  scenario& as_operator() {
    by_operator_ = true;
    return *this;
  }
  /// The rows that `context::find` returns.
  known_facts& facts() { return facts_; }

  /// Sends a command.
  scenario& when(const command& asked) { return when_encoded(Contract::encode(asked)); }

  /// Fires the entity's timer: sends its command at the scheduled time, or now if that has passed.
  scenario& when_timer_fires() {
    REQUIRE(type_->wake_at(*held_) != timestamp{});
    now_ = std::max(now_, type_->wake_at(*held_));
    return when_encoded(type_->wake_command(*held_));
  }

  /// Expects the command to be accepted with exactly these events.
  scenario& then(const std::vector<event>& expected) {
    INFO(failure_text());
    REQUIRE(outcome_.has_value());
    REQUIRE(outcome_->size() == expected.size());
    for (std::size_t i = 0; i < expected.size(); ++i) {
      CAPTURE(i);
      CHECK((*outcome_)[i].ordinal == expected[i].index());
      event actual;
      REQUIRE(Contract::decode((*outcome_)[i].payload, actual));
      CHECK((actual == expected[i]));
    }
    return *this;
  }
  /// Expects the command to be accepted without events.
  scenario& without_effect() { return then({}); }

  /// Expects a rejection with this code, and unchanged state.
  scenario& rejected(std::string_view code, error_kind kind = error_kind::conflict) {
    REQUIRE_FALSE(outcome_.has_value());
    INFO(failure_text());
    CHECK(outcome_.error().code == code);
    CHECK(outcome_.error().kind == kind);
    CHECK_FALSE(outcome_.error().message.empty());
    CHECK(type_->encode(*held_) == before_);
    return *this;
  }

  /// Whether the rejection was temporary (`retryable`).
  [[nodiscard]] bool is_retryable() const { return !outcome_ && runtime::passes(outcome_.error()); }

  /// The current state.
  state current_state() const {
    state current;
    REQUIRE(Contract::decode(type_->encode(*held_), current));
    return current;
  }
  /// When the entity's timer is due; 0 if none is set.
  timestamp timer_due_at() const { return type_->wake_at(*held_); }

  // --- Earlier names of when_timer_fires, is_retryable, current_state and timer_due_at ---
  scenario& when_woken() { return when_timer_fires(); }
  [[nodiscard]] bool passes() const { return is_retryable(); }
  state now_held() const { return current_state(); }
  timestamp wakes_at() const { return timer_due_at(); }

 private:
  scenario& when_encoded(const bytes& asked) {
    before_ = type_->encode(*held_);
    const runtime::context about{now_, self_, version_, principal_, "command-1", 7, facts_, by_operator_};
    outcome_ = type_->handle(*held_, asked, about);
    if (outcome_) version_ += outcome_->size();
    if (!outcome_) check_declared(asked, outcome_.error());
    return *this;
  }
  /// A contract that declares rejections declares all, each at its command.
  static void check_declared(const bytes& asked, const error& why) {
    const auto& all = Contract::reflection().commands();
    command typed;
    if (!runtime::is_refusal(why.kind) || !Contract::decode(asked, typed) || !Contract::validate(typed)) return;
    if (std::ranges::all_of(all, [](const auto& one) { return one.rejections.empty(); })) return;
    const auto& declared = all[typed.index()];
    INFO(declared.name, " lacks ", why.code, " in its $Bv.rejects");
    CHECK(std::ranges::count(declared.rejections, why.code, &schema::rejection::code) == 1);
  }
  std::string failure_text() const { return outcome_ ? "accepted" : describe(outcome_.error()); }

  std::unique_ptr<runtime::aggregate_type> type_;
  entity_key self_;
  std::unique_ptr<runtime::entity_state> held_;
  known_facts facts_;
  std::uint64_t version_ = 0;
  timestamp now_ = start;
  std::string principal_;
  bool by_operator_ = false;
  bytes before_;
  result<std::vector<runtime::encoded_event>> outcome_{failure(error_kind::internal, "not_asked", "no command yet")};
};

}  // namespace bv::test
