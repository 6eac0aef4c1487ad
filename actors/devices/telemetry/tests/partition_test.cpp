// covers: actors/devices/telemetry/rules/seal.cpp actors/devices/telemetry/contracts/write_queue.cpp
// covers: actors/devices/telemetry/contracts/settings.cpp
#include "actors/devices/telemetry/contracts/points.hpp"
#include "actors/devices/telemetry/tests/store_fixture.hpp"

using namespace bv;
using namespace bv::telemetry;

namespace {

point_set one_point(std::int64_t at_ms) {
  point_set points;
  points.add(partition_of("d"), "d", "t", at_ms, 1);
  return points;
}

series::rejected_points_list rejections_of(store_fixture& store) {
  return store.query<series::rejected_points_list>(series::list_rejected_points{"d"}).value();
}

}  // namespace

TEST_CASE(
    "partition: series beyond a device's limit are rejected with a reason, and deleting one makes room (influxdb 7151, "
    "24406)") {
  store_fixture store;
  store.settings.series_per_device_max = 64;
  point_set points;
  for (int i = 0; i < 10'000; ++i) points.add(partition_of("d"), "d", "s" + std::to_string(i), store.now_ms, i);
  const auto outcome = store.write(std::move(points));
  CHECK(outcome.accepted == 64);
  CHECK(outcome.rejected == 10'000 - 64);
  CHECK(outcome.examples.front().series == "s64");
  CHECK(rejections_of(store).items.at(0).code == "too_many_series");
  CHECK(rejections_of(store).total == 10'000 - 64);
  CHECK(store.query<series::device_series_list>(series::list_device_series{"d"}).value().items.size() == 64);
  CHECK(store.write({{store.now_ms, 1}}, "s64", "other").accepted == 1);

  REQUIRE(store.command("d", partition::forget{"d", "s0"}));
  CHECK(store.command("d", partition::forget{"d", "s0"}).error().code == "series_unknown");
  CHECK(store.write({{store.now_ms + 1, 5}}, "s0").accepted == 1);
  CHECK(store.points(1, store.now_ms + 2, "s0") == std::vector<sample>{{store.now_ms + 1, 5}});
  REQUIRE(store.command("d", partition::forget{"d", std::nullopt}));
  CHECK(rejections_of(store).items.empty());
  CHECK(store.query<series::device_series_list>(series::list_device_series{"d"}).value().items.empty());
}

TEST_CASE("partition: rejection counts outlive their batches, and expire with the points") {
  store_fixture store;
  for (const char* message : {"first", "second"}) {
    point_set points;
    points.reject({"d", "t", "value_invalid", message}, true);
    points.reject({"d", "t", "not_yours", "is not counted"}, false);
    CHECK(store.write(std::move(points)).rejected == 2);
  }
  store.seal();
  store.rebuild([&](std::size_t i) { return store.log[i].ordinal != batch_interest().ordinals.front(); });
  CHECK(rejections_of(store).items ==
        std::vector<series::telemetry_rejection>{{"value_invalid", 2, from_ms(store.now_ms), "t", "second"}});
  store.now_ms += 36 * day_ms;
  store.seal();
  CHECK(rejections_of(store).items.empty());
  CHECK(store.wakes_at("d") == timestamp{});
}

TEST_CASE("partition: a full partition asks for a seal at once, and an idle one daily") {
  store_fixture store;
  store.write(ones(store.now_ms - 1000, store.now_ms, 1));
  CHECK(store.wakes_at("d") == timestamp{});
  store.write(ones(store.now_ms - 300'000, store.now_ms, 1));
  CHECK(store.wakes_at("d") == timestamp{1});
  store.seal();
  CHECK(store.wakes_at("d") == from_ms(store.now_ms + day_ms));
  const auto events = store.log.size();
  store.seal();
  CHECK(store.log.size() == events);
}

TEST_CASE("partition: a seal with late points waits until the read model has the previous seal") {
  store_fixture store;
  store.lags = true;
  store.write({{store.now_ms, 1}});
  store.seal();
  store.write({{store.now_ms + 1, 1}});
  store.seal();
  store.write({{store.now_ms, 2}});
  CHECK(store.command("d", partition::seal{}).error().kind == error_kind::overloaded);
  store.lags = false;
  store.catch_up();
  store.seal();
  CHECK(store.buckets(store.now_ms, store.now_ms + hour_ms, "1h") == std::vector<bucket>{{store.now_ms, 2, 1, 1, 2}});
}

TEST_CASE("partition: a malformed batch is rejected") {
  store_fixture store;
  chunk_writer writer;
  writer.add("d", "t", store.now_ms, 1.5);
  const auto batch = writer.finish();
  for (std::size_t size = 1; size < batch.size(); ++size)
    CHECK(store.command("d", partition::append{batch.substr(0, size), {}}).error().code == "batch_invalid");
}

TEST_CASE("write queue: messages that arrive during a command share the next one") {
  store_fixture store;
  store.holds = true;
  int acknowledged = 0;
  for (int i = 0; i < 100; ++i)
    store.queue.write("default", one_point(store.now_ms + i),
                      [&](const auto& outcome) { acknowledged += outcome.has_value(); });
  CHECK(acknowledged == 0);
  for (; !store.held.empty(); store.held.pop_front())
    store.held.front().second(store.execute(store.held.front().first.entity, store.held.front().first.command));
  CHECK(store.commands == 2);
  CHECK(acknowledged == 100);
  std::size_t visited = 0;
  for (const auto& event : store.log)
    REQUIRE(for_each_point(event, {},
                           [&](auto, const batch_point& point) { CHECK(point.at_ms == store.now_ms + visited++); }));
  CHECK(visited == 100);
}

TEST_CASE("write queue: a command is repeated after a leader change, a few times") {
  store_fixture store;
  store.holds = true;
  std::string code;
  store.queue.write("default", one_point(store.now_ms),
                    [&](const auto& outcome) { code = outcome ? "stored" : outcome.error().code; });
  for (; !store.held.empty(); store.held.pop_front())
    store.held.front().second(failure(error_kind::timeout, "link_lost", "unknown"));
  CHECK(store.commands == 4);
  CHECK(code == "link_lost");
}

TEST_CASE("write queue: a device that keeps exceeding its series limit does not make other writes fail") {
  store_fixture store;
  store.settings.series_per_device_max = 1;
  store.write({{store.now_ms, 1}});
  store.holds = true;
  std::vector<std::string> outcomes;
  const auto write = [&](std::string_view device, std::string_view series) {
    point_set points;
    points.add(partition_of("d"), device, series, store.now_ms, 1);
    store.queue.write("default", std::move(points), [&](const auto& outcome) {
      outcomes.push_back(outcome ? std::to_string(outcome->accepted) : outcome.error().code);
    });
  };
  write("d", "excess");
  for (int round = 0; !store.held.empty(); store.held.pop_front(), ++round) {
    if (round < 10) {
      write("neighbour", "t");
      write("d", "excess");
    }
    store.held.front().second(store.execute(store.held.front().first.entity, store.held.front().first.command));
  }
  CHECK(std::ranges::count(outcomes, "1") == 10);
  CHECK(std::ranges::count(outcomes, "0") == 11);
}

TEST_CASE("write queue: a rejection is counted once if its command is repeated after a leader change") {
  store_fixture store;
  store.holds = true;
  auto points = one_point(store.now_ms);
  points.reject({"d", "t", "point_in_future", "too late"}, true);
  std::uint64_t rejected = 0;
  store.queue.write("default", std::move(points), [&](const auto& outcome) { rejected = outcome.value().rejected; });
  store.holds = false;
  REQUIRE(store.execute(store.held.front().first.entity, store.held.front().first.command));
  store.held.front().second(failure(error_kind::timeout, "link_lost", "unknown"));
  CHECK(store.commands == 2);
  CHECK(rejected == 1);
  CHECK(store.query<series::rejected_points_list>(series::list_rejected_points{"d"}).value().total == 1);
}

TEST_CASE("write queue: beyond its size limit, writes are rejected as overloaded") {
  store_fixture store;
  store.holds = true;
  std::string code;
  for (std::size_t i = 0; code.empty() && i < write_queue::queued_bytes_max / 100'000; ++i) {
    point_set points;
    for (int device = 0; device < 1000; ++device)
      points.add(0, std::string(100, static_cast<char>('a' + device % 2)), "t", store.now_ms, 1);
    store.queue.write("default", std::move(points), [&](const auto& outcome) { code = outcome.error().code; });
  }
  CHECK(code == "overloaded");
}

TEST_CASE("write queue: a leader that does not know details gets the batch without them") {
  store_fixture store;
  store.holds = true;
  point_set points;
  points.add(partition_of("d"), "d", "t", store.now_ms, 1, {.extra_ns = 5});
  std::uint64_t accepted = 0;
  store.queue.write("default", std::move(points), [&](const auto& outcome) { accepted = outcome.value().accepted; });
  store.holds = false;
  store.held.front().second(failure(error_kind::invalid, "unknown_member", "unknown"));
  CHECK(accepted == 1);
  CHECK(store.points(1, store.now_ms + 1) == std::vector<sample>{{store.now_ms, 1}});
}
