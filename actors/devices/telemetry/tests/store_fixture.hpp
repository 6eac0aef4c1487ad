#pragma once

#include <doctest/doctest.h>

#include <deque>

#include "actors/devices/telemetry/contracts/series.hpp"
#include "actors/devices/telemetry/contracts/settings.hpp"
#include "actors/devices/telemetry/contracts/write_queue.hpp"
#include "actors/devices/telemetry/rules/rows.hpp"
#include "actors/devices/telemetry/telemetry.hpp"
#include "actors/telemetry_aggregates.hpp"
#include "runtime/upgrading.hpp"
#include "tests/runtime/common/read_model.hpp"

namespace bv::telemetry {

inline std::int64_t ms_at(std::string_view rfc3339) { return to_ms(parse_rfc3339(rfc3339).value()); }

inline sample sample_from(const series::telemetry_point& point) {
  return {to_ms(point.at), point.value, static_cast<std::uint32_t>(point.at.ns % ns_per_ms),
          point.text      ? text_kind + *point.text
          : point.integer ? integer_kind + *point.integer
                          : ""};
}

/// The partitions, the read model and the queries, without a runtime. Commands are executed at once unless `holds`.
class store_fixture : public runtime::gateway, public runtime::facts {
 public:
  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    ++commands;
    if (holds) return held.push_back({std::move(request), std::move(answer)});
    answer(execute(request.entity, request.command));
  }
  void view(runtime::view_request, runtime::view_handler) override { FAIL("the store reads no entity"); }
  std::optional<bytes> find(std::string_view projection, std::string_view key) const override {
    if (key == runtime::feature_level_row) return feature_level;
    return projection == runtime::settings_name ? rows_of(settings).begin()->second : rows->get(key).value();
  }

  result<runtime::receipt> execute(const entity_key& entity, bytes_view command) {
    auto& state = states_[entity];
    if (!state) state = type_->create();
    BV_ASSIGN(const auto events, type_->handle(*state, command, {from_ms(now_ms), entity, 1, {}, {}, 0, *this}));
    for (const auto& one : events) log.push_back({.entity = entity, .ordinal = one.ordinal, .payload = one.payload});
    if (!lags) catch_up();
    return runtime::receipt{};
  }
  result<runtime::receipt> command(std::string_view device, const partition::command& cmd) {
    return execute(partition_key("default", partition_of(device)), partition::contract::encode(cmd));
  }
  void catch_up(std::size_t events_left = 0) {
    for (; applied_ + events_left < log.size(); ++applied_) REQUIRE(model_->apply(log[applied_], *rows));
  }
  /// Computes the read model from the events that `kept` selects.
  void rebuild(const std::function<bool(std::size_t index)>& kept) {
    rows = std::make_shared<test::memory_rows>();
    for (std::size_t i = 0; i < log.size(); ++i)
      if (kept(i)) REQUIRE(model_->apply(log[i], *rows));
  }
  [[nodiscard]] timestamp wakes_at(std::string_view device) const {
    return type_->wake_at(*states_.at(partition_key("default", partition_of(device))));
  }

  write_outcome write(point_set points) {
    std::optional<result<write_outcome>> outcome;
    queue.write("default", std::move(points), [&](result<write_outcome> got) { outcome = std::move(got); });
    return outcome.value().value();
  }
  write_outcome write(const std::vector<sample>& samples, std::string_view series = "t",
                      std::string_view device = "d") {
    point_set points;
    for (const auto& one : samples)
      points.add(partition_of(device), device, series, one.at_ms, one.value, {one.extra_ns, one.exact, one.replaces});
    return write(std::move(points));
  }
  void seal(std::string_view device = "d") { REQUIRE(command(device, partition::seal{})); }

  template <class Response, class Query>
  result<Response> query(const Query& parameters, std::string principal = {}, std::string_view tenant = "default") {
    for (const auto& make : series_queries())
      if (const auto handler = make(rows); &handler->contract() == &contract_of(parameters))
        return test::ask<Response>(*handler, parameters, std::move(principal), tenant);
    return failure(error_kind::internal, "unknown_query", "the test asks for a query that the domain lacks");
  }
  std::vector<sample> points(std::int64_t from, std::int64_t until, std::string series = "t") {
    const auto page = query<series::series_points>(
        series::read_series_points{"d", std::move(series), from_ms(from), from_ms(until), 100'000});
    std::vector<sample> found;
    for (const auto& one : page.value().items) found.push_back(sample_from(one));
    return found;
  }
  std::vector<bucket> buckets(std::int64_t from, std::int64_t until, std::string step, std::string zone = "UTC") {
    const auto chart = query<series::series_buckets>(
        series::read_series_buckets{"d", "t", from_ms(from), from_ms(until), step, 720, zone});
    std::vector<bucket> found;
    for (const auto& one : chart.value().items) found.push_back({to_ms(one.at), one.count, one.min, one.max, one.sum});
    return found;
  }
  [[nodiscard]] std::size_t rows_of_tier(const tier& kind) const {
    return static_cast<std::size_t>(
        std::ranges::count_if(rows->all(), [&](const auto& row) { return row.first[0] == kind.letter; }));
  }

  std::int64_t now_ms = ms_at("2026-11-01T00:00:00Z");
  store_settings settings;
  std::optional<bytes> feature_level;  ///< of the cluster
  bool holds = false, lags = false;
  std::size_t commands = 0;
  std::deque<std::pair<runtime::command_request, runtime::receipt_handler>> held;
  std::vector<runtime::logged_event> log;
  std::shared_ptr<test::memory_rows> rows = std::make_shared<test::memory_rows>();
  const write_queue queue{*this};

 private:
  const std::unique_ptr<runtime::aggregate_type> type_ = make_partition();
  const std::unique_ptr<runtime::projection> model_ = make_series_store();
  std::map<entity_key, std::unique_ptr<runtime::entity_state>> states_;
  std::size_t applied_ = 0;
};

/// The value 1 at each step of [from, until).
inline std::vector<sample> ones(std::int64_t from, std::int64_t until, std::int64_t step_ms) {
  std::vector<sample> samples;
  for (; from < until; from += step_ms) samples.push_back({from, 1});
  return samples;
}

}  // namespace bv::telemetry
