// covers: actors/devices/telemetry/rules/admission.cpp actors/devices/telemetry/rules/changes.cpp
#include "actors/devices/telemetry/rules/admission.hpp"
#include "actors/devices/telemetry/tests/store_fixture.hpp"
#include "runtime/random.hpp"

using namespace bv;
using namespace bv::telemetry;

namespace {

/// The points that the store must return, by their time in nanoseconds.
using point_model = std::map<std::int64_t, sample>;

result<runtime::receipt> delete_points(store_fixture& store, std::int64_t from_ns, std::int64_t until_ns) {
  return store.command("d", partition::delete_range{"d", "t", {from_ns}, {until_ns}});
}

std::vector<sample> draw_points(const store_fixture& store, runtime::random_source& random) {
  std::vector<sample> samples(1 + random.below(150));
  const auto step_ms = std::array{500, 1000, 30'000}[random.below(3)];
  auto at_ms = store.now_ms - static_cast<std::int64_t>((2 + random.below(7)) * hour_ms + random.below(50) * 1000);
  const bool replaces = random.below(3) > 0;
  for (auto& point : samples) {
    point = {.at_ms = at_ms += step_ms * static_cast<std::int64_t>(random.below(2)),
             .value = static_cast<double>(random.below(50)),
             .extra_ns = static_cast<std::uint32_t>(random.below(8) == 0 ? 1 + random.below(2) * 999'998 : 0),
             .replaces = replaces};
    if (random.below(10) == 0) point = {point.at_ms, 0, point.extra_ns, "t" + std::to_string(point.value), replaces};
  }
  return samples;
}

/// Returns how many points are ignored in favour of another value.
std::uint64_t write_to_model(const std::vector<sample>& samples, point_model& model) {
  std::uint64_t ignored = 0;
  for (auto point : samples) {
    const bool replaces = std::exchange(point.replaces, false);
    auto& stored = model.try_emplace(point.at_ns(), point).first->second;
    if (replaces) stored = point;
    ignored += stored == point ? 0 : 1;
  }
  return ignored;
}

void check_model(store_fixture& store, const point_model& model) {
  const auto from = store.now_ms - 10 * hour_ms;
  std::vector<sample> points;
  for (const auto& entry : model) points.push_back(entry.second);
  REQUIRE(store.points(from, store.now_ms) == points);
  for (const auto& [step, step_ms] : {std::pair{"10s", 10 * second_ms}, {"1m", minute_ms}, {"1h", hour_ms}})
    REQUIRE(store.buckets(from, store.now_ms, step) == roll_up(buckets_of(points), step_ms));
  const auto latest = store.query<series::device_series_list>(series::list_device_series{"d"})->items.at(0).latest;
  REQUIRE(latest.has_value() == !points.empty());
  if (latest) REQUIRE(sample_from(*latest) == points.back());
}

}  // namespace

TEST_CASE("changes: corrections and deletions reach points and roll-ups, sealed or not, and survive a rebuild") {
  for (std::uint64_t seed = 1; seed <= 25; ++seed) {
    CAPTURE(seed);
    runtime::random_source random(seed);
    store_fixture store;
    point_model model;
    for (int round = 0; round < 25; ++round) {
      const auto samples = draw_points(store, random);
      REQUIRE(store.write(samples).ignored == write_to_model(samples, model));
      if (random.below(5) == 0) {
        const auto from_ns = std::next(model.begin(), static_cast<long>(random.below(model.size())))->first;
        const auto until_ns = from_ns + std::array{1L, 20'000 * ns_per_ms, 3 * hour_ms * ns_per_ms}[random.below(3)];
        REQUIRE(delete_points(store, from_ns, until_ns));
        model.erase(model.lower_bound(from_ns), model.lower_bound(until_ns));
      }
      if (random.below(3) == 0) store.seal();
      check_model(store, model);
    }
    store.seal();
    store.rebuild([&](std::size_t i) { return store.log[i].ordinal != 0 || random.below(2) == 0; });
    check_model(store, model);
  }
}

TEST_CASE("changes: a corrected roll-up outlives its points, and a seal holds only what has changed") {
  store_fixture store;
  const auto hour = store.now_ms - hour_ms;
  store.write(ones(hour, store.now_ms, 100));
  store.seal();
  store.write({{.at_ms = hour + 500, .value = 100, .replaces = true}});
  const auto before = store.log.size();
  store.seal();
  std::size_t sealed_bytes = 0;
  for (auto i = before; i < store.log.size(); ++i) sealed_bytes += store.log[i].payload.size();
  CHECK(sealed_bytes < 500);
  store.now_ms += 100 * day_ms;
  store.seal();
  store.rebuild(
      [&](std::size_t i) { return store.log[i].ordinal >= partition::event(partition::hours_sealed{}).index(); });
  CHECK(store.buckets(hour, hour + hour_ms, "1h") == std::vector<bucket>{{hour, 36'000, 1, 100, 36'099}});
}

TEST_CASE("changes: where only roll-ups remain, whole hours can be deleted and nothing less") {
  store_fixture store;
  const auto hour = store.now_ms - 2 * hour_ms;
  store.write(ones(hour, store.now_ms, second_ms));
  store.seal();
  store.now_ms += 40 * day_ms;
  store.seal();
  CHECK(delete_points(store, from_ms(hour).ns, from_ms(hour + minute_ms).ns).error().code == "range_not_aligned");
  CHECK(store.buckets(hour, hour + 2 * hour_ms, "1m").size() == 120);
  REQUIRE(delete_points(store, 0, from_ms(hour + hour_ms).ns));
  CHECK(store.buckets(hour, hour + 2 * hour_ms, "1m").size() == 60);
  CHECK(store.buckets(hour, hour + 2 * hour_ms, "1h") == std::vector<bucket>{{hour + hour_ms, 3600, 1, 1, 3600}});
  CHECK(store.command("d", partition::delete_range{"d", "other", {1}, {2}}).error().code == "series_unknown");
}

TEST_CASE("changes: a point that loses against another value is reported and counted, and a repetition is not") {
  store_fixture store;
  store.write({{store.now_ms, 10}});
  CHECK(store.write({{store.now_ms, 10}}).ignored == 0);
  const auto outcome = store.write({{store.now_ms, 100}, {store.now_ms + 1, 5}});
  CHECK(outcome.accepted == 2);
  CHECK(outcome.ignored == 1);
  CHECK(store.points(1, store.now_ms + 2) == std::vector<sample>{{store.now_ms, 10}, {store.now_ms + 1, 5}});
  const auto counted = store.query<series::rejected_points_list>(series::list_rejected_points{"d"}).value();
  CHECK(counted.total == 1);
  CHECK(counted.items.at(0).code == "point_conflict");
}

TEST_CASE("changes: a page ends with a millisecond, and early if its texts are long") {
  store_fixture store;
  std::vector<sample> samples;
  samples.reserve(2500);
  for (std::uint32_t i = 0; i < 2500; ++i)
    samples.push_back({store.now_ms + i / 10, 0, 1 + i, "t" + std::string(4000, 'x')});
  for (auto part = samples.begin(); part != samples.end(); part += 500, store.seal()) store.write({part, part + 500});
  const auto page_sizes = [&](std::uint32_t limit) {
    std::vector<std::size_t> sizes;
    for (auto from = from_ms(store.now_ms); from != timestamp{};) {
      const auto page = store.query<series::series_points>(
          series::read_series_points{"d", "t", from, from_ms(store.now_ms + 250), limit});
      sizes.push_back(page.value().items.size());
      from = from_ms(to_ms(page->next_from));
    }
    return sizes;
  };
  CHECK(page_sizes(9999) == std::vector<std::size_t>{2090, 410});
  CHECK(page_sizes(505) == std::vector<std::size_t>(5, 500));
  CHECK(page_sizes(7) == std::vector<std::size_t>(250, 10));
}

TEST_CASE("changes: while version 0.3 is a member, points are stored as it stores them, and the rest waits") {
  store_fixture store;
  store.feature_level = "6";
  CHECK(store.write({{store.now_ms, 0x1p60, 7, exact_value_of((std::int64_t{1} << 60) + 1)}}).accepted == 1);
  CHECK(store.points(1, store.now_ms + 1) == std::vector<sample>{{store.now_ms, 0x1p60}});
  for (const point_details details : {point_details{.exact = "tidle"}, point_details{.replaces = true}}) {
    point_set points;
    points.add(partition_of("d"), "d", "t", store.now_ms, 0, details);
    std::string code;
    store.queue.write("default", std::move(points), [&](const auto& outcome) { code = outcome.error().code; });
    CHECK(code == "cluster_upgrading");
  }
  CHECK(delete_points(store, 1, from_ms(store.now_ms + 1).ns).error().code == "cluster_upgrading");
}

TEST_CASE("admission: a partition holds its share of a million devices with 15 series each, and has a limit") {
  store_fixture store;
  const auto write = [&](int first_device, int device_count) {
    point_set points;
    for (int device = first_device; device < first_device + device_count; ++device)
      for (char name = 'a'; name < 'a' + 15; ++name)
        points.add(0, "meter-" + std::to_string(device), std::string("temperature") + name, store.now_ms, 1);
    return store.write(std::move(points));
  };
  store.lags = true;
  CHECK(write(100'000, 1'000'000 / partition_count).rejected == 0);
  const auto beyond = write(200'000, 2000);
  CHECK(beyond.accepted > 0);
  CHECK(beyond.examples.at(0).code == "too_many_series");
  CHECK(write(100'000, 1).rejected == 0);
}
