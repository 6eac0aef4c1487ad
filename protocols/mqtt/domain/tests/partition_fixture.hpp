#pragma once

#include <doctest/doctest.h>

#include "protocols/mqtt/domain/packets/topics.hpp"
#include "protocols/mqtt/domain/rules/session_store.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"
#include "protocols/mqtt/domain/rules/stored_rows.hpp"
#include "protocols/mqtt/domain/views/row_models.hpp"
#include "protocols/mqtt_aggregates.hpp"
#include "runtime/upgrading.hpp"
#include "tests/runtime/common/read_model.hpp"

namespace bv::mqtt {

/// One partition with its read models, and a node's copy of its store.
class partition_fixture final : public runtime::facts, private store_observer {
 public:
  explicit partition_fixture(std::uint16_t partition = main_partition)
      : entity_(entity_key::trusted("default", broker_type, partition_id(partition))) {}

  std::optional<bytes> find(std::string_view, std::string_view) const override { return std::to_string(feature_level); }
  const runtime::projection_view* own_shard_rows(std::string_view, const entity_key&) const override { return &rows; }

  result<void> execute(const broker::command& command) {
    BV_ASSIGN(const auto events,
              type_->handle(*state_, broker::encode(command), {now, entity_, log.size(), {}, {}, 0, *this}));
    for (const auto& each : events) {
      log.push_back({.entity = entity_, .version = log.size() + 1, .ordinal = each.ordinal, .payload = each.payload});
      broker::event event;
      REQUIRE(broker::decode(each.payload, event));
      auto* const applied = applied_in(event);
      if (!applied) continue;
      copy.apply(*applied, *this);
      std::ranges::copy(applied->notices, std::back_inserter(notices));
    }
    REQUIRE(broker::encode(copy.to_state()) == type_->encode(*state_));
    if (!lags) catch_up();
    return {};
  }

  void catch_up() { applied_ = apply_to(rows, routes, applied_, log.size()); }
  /// Returns `end`.
  std::size_t apply_to(test::memory_rows& into, test::memory_rows& into_routes, std::size_t first,
                       std::size_t end) const {
    for (; first < end; ++first) {
      if (log[first].ordinal == ordinal_of<broker::rows_changed>()) REQUIRE(make_rows_model()->apply(log[first], into));
      if (log[first].ordinal == ordinal_of<broker::routes_changed>())
        REQUIRE(make_routes_model()->apply(log[first], into_routes));
    }
    return end;
  }
  /// As after a change of the leader.
  void reload() { state_ = type_->decode(type_->encode(*state_)).value(); }
  [[nodiscard]] std::optional<std::uint64_t> needs_events_after() const { return type_->needs_events_after(*state_); }

  /// Runs the timer until nothing is due. The lease outlasts the wait.
  void wait(duration time) {
    for (const auto end = now + time; now < end; batch({})) {
      now = std::min(end, now + std::chrono::seconds{10});
      while (type_->wake_at(*state_) <= now) REQUIRE(execute(broker::expire{}));
    }
  }

  /// Returns the number of operations that were applied.
  result<std::size_t> try_batch(std::vector<broker::operation> operations) {
    results.clear();
    BV_TRY(execute(broker::batch{1, "n1", batches_ + 1, state_bytes_max, std::move(operations), quota_bytes_limit,
                                 queue_bytes, queue_age_s}));
    ++batches_;
    return results.size();
  }
  void batch(std::vector<broker::operation> operations) { REQUIRE(try_batch(std::move(operations))); }
  reason act(std::string_view client_id, broker::action action) {
    const auto& session = *copy.find_session(client_id);
    batch({{session.number, session.epoch, std::move(action)}});
    return results.at(0).code;
  }
  operation_result open(broker::open request) {
    batch({{0, 0, std::move(request)}});
    return results.at(0);
  }
  operation_result connect(std::string client_id, std::string quota = {}, std::optional<broker::will> will = {}) {
    return open({.client_id = std::move(client_id),
                 .expiry_seconds = 600,
                 .receive_max = 100,
                 .will = std::move(will),
                 .quota = std::move(quota)});
  }
  /// Of a connected session with an empty queue.
  void park(const std::string& client_id) {
    REQUIRE(act(client_id, broker::close{true, 600}) == reason::success);
    REQUIRE(act(client_id, broker::divert{}) == reason::success);
    REQUIRE(act(client_id, broker::spill{.queued_through = copy.sequence()}) == reason::success);
    REQUIRE(act(client_id, broker::park{}) == reason::success);
  }
  void add_parked(const std::string& client_id, const std::vector<std::string>& filters, std::string quota = {}) {
    REQUIRE(connect(client_id, std::move(quota)).opened);
    for (const auto& filter : filters) act(client_id, broker::add_subscription{{filter, 1}, 2});
    park(client_id);
  }
  void publish(std::string topic, bytes payload, std::uint32_t lifetime_s = 0) {
    batch({{0, 0, broker::send{{std::move(topic), std::move(payload), {}, 1, false, lifetime_s}}}});
  }
  /// Resumes a session, and returns the payloads of its stored queue.
  std::vector<std::string> drain(const std::string& client_id) {
    fetched_.clear();
    REQUIRE(connect(client_id).resumed);
    while (copy.find_session(client_id)->diverted) act(client_id, broker::fetch{.count = 7});
    return fetched_;
  }

  /// The number of the rows of one kind.
  [[nodiscard]] std::size_t count_rows(char kind) const {
    const auto prefix = row_key::prefix_of(entity_) + kind;
    return static_cast<std::size_t>(
        std::ranges::count_if(rows.all(), [&](const auto& row) { return row.first.starts_with(prefix); }));
  }
  [[nodiscard]] std::uint64_t partitions_for(std::string_view topic) const {
    return route_finder::open(routes, "default").value().partitions_for(topic).value();
  }

  timestamp now{1'000'000'000};
  std::uint32_t feature_level = runtime::level_after_0_3;
  std::uint32_t state_bytes_max = state_bytes_limit, queue_bytes = default_queue_bytes,
                queue_age_s = default_queue_age_s;
  bool lags = false;
  session_store copy;
  test::memory_rows rows, routes;
  std::vector<runtime::logged_event> log;
  std::vector<operation_result> results;  ///< of the last batch
  std::vector<broker::notice> notices;
  std::vector<std::string> published;

 private:
  void on_result(std::size_t, const operation_result& result) override { results.push_back(result); }
  void on_message(const broker::message& message, const message_origin&) override {
    published.push_back(message.payload);
  }
  void on_copied(const broker::session&, const broker::delivery&, const broker::sequenced& message, bool) override {
    fetched_.push_back(message.message.payload);
  }

  const entity_key entity_;
  const std::unique_ptr<runtime::aggregate_type> type_ = make_broker();
  std::unique_ptr<runtime::entity_state> state_ = type_->create();
  std::vector<std::string> fetched_;
  std::size_t applied_ = 0;
  std::uint64_t batches_ = 0;
};

}  // namespace bv::mqtt
