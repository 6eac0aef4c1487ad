// covers: actors/devices/telemetry/views/labels.cpp
#include "actors/devices/telemetry/views/fleet_queries.hpp"

#include "actors/devices/telemetry/tests/store_fixture.hpp"
#include "actors/devices/telemetry/views/labels.hpp"

using namespace bv;
using namespace bv::telemetry;

namespace {

std::string text_of(const tag_list& tags) {
  std::string text;
  for (const auto& tag : tags) text += "[" + tag.key + ": " + tag.value + "]";
  return text;
}

/// Three devices in different partitions, of which one is sealed.
struct two_rooms : store_fixture {
  two_rooms() {
    write({{now_ms - 2000, 1}, {now_ms - 1000, 3}}, "air.t,room=hall", "a");
    seal("a");
    write({{now_ms - 1000, 8}}, "air.t,room=hall", "b");
    write({{now_ms - 1000, 20}}, "air.t,room=lab", "c");
    write({{now_ms - 1000, 500}}, "air.total,room=lab", "c");
  }

  /// "KEY SERIES/COUNT/MEAN; " for each result, or the code of the error.
  std::string aggregated(series::aggregate_bv_series asked, std::string principal = {}) {
    asked.from = from_ms(now_ms - hour_ms);
    asked.until = from_ms(now_ms);
    asked.step = "1h";
    const auto response = query<series::bv_series_aggregate>(asked, std::move(principal));
    if (!response) return response.error().code;
    std::string text;
    for (const auto& item : response->items)
      text += item.key + " " + std::to_string(item.series) + "/" + std::to_string(item.buckets.at(0).count) + "/" +
              std::to_string(static_cast<int>(item.buckets.at(0).mean)) + "; ";
    return text;
  }

  result<series::bv_selected_series_list> select(std::vector<std::string> match, std::string principal = {}) {
    return query<series::bv_selected_series_list>(
        series::select_bv_series{std::move(match), from_ms(now_ms - hour_ms), from_ms(now_ms)}, std::move(principal));
  }

  std::string selected_devices(std::vector<std::string> match) {
    const auto response = select(std::move(match));
    if (!response) return response.error().code;
    std::string devices;
    for (const auto& item : response->items) devices += tag_value(item.labels, "device");
    return devices;
  }
};

series::aggregate_bv_series air(std::vector<std::string> tags = {}, std::optional<std::string> by = {},
                                std::vector<std::string> devices = {}) {
  return {"air.t", {}, std::move(devices), std::move(tags), std::move(by), {}, {}, {}, 720, {}};
}

}  // namespace

TEST_CASE("labels: a name splits into its metric and tags, with escapes only in a bucket") {
  const auto split = [](std::string_view name) {
    const auto parts = split_series_name(name);
    return parts.metric + text_of(parts.tags);
  };
  CHECK(split("temperature") == "temperature");
  CHECK(split("a,b.c,city=Paris, France,k=x=y") == "a,b.c[city: Paris, France][k: x=y]");
  CHECK(split(R"(disk,path=C:\,z=1)") == R"(disk[path: C:\][z: 1])");
  CHECK(split(R"(a\,b\=c,_bucket=p,dn=CN\=a\,O\=b\\)") == R"(a,b=c[_bucket: p][dn: CN=a,O=b\])");
  CHECK(text_of(labels_of("a", "1 disk.frei-ö,device=sda,mount point=/")) ==
        "[__name__: _1_disk_frei__c3_b6][device: a][exported_device: sda][mount_point: /]");
}

TEST_CASE("fleet queries: an aggregation covers the series of a metric, filtered and split by tags") {
  two_rooms store;
  CHECK(store.aggregated(air()) == " 3/4/8; ");
  CHECK(store.aggregated(air({"room=hall"})) == " 2/3/4; ");
  CHECK(store.aggregated(air({}, "room")) == "hall 2/3/4; lab 1/1/20; ");
  CHECK(store.aggregated(air({}, "device", {"a", "c", "unknown"})) == "a 1/2/2; c 1/1/20; ");
  CHECK(store.aggregated(air({"room=attic"})).empty());
  CHECK(store.aggregated(air({"room"})) == "selector_invalid");
  CHECK(store.aggregated(air(), "bv_device:a") == "not_owner");
}

TEST_CASE("fleet queries: matchers select as in Prometheus") {
  two_rooms store;
  CHECK(store.selected_devices({"__name__=air_t"}) == "abc");
  CHECK(store.selected_devices({"__name__=~air_t", "room!=hall"}) == "c");
  CHECK(store.selected_devices({"room=~ha", "floor="}).empty());
  CHECK(store.selected_devices({"room=~ha.*", "floor=", "device!~a|x"}) == "b");
  CHECK(store.selected_devices({"device= c"}) == "cc");
  for (const char* matcher : {"room", "=hall", "room!hall", "room=~("})
    CHECK(store.selected_devices({matcher}) == "selector_invalid");
  CHECK(store.select({}, "bv_device:a").error().code == "not_owner");
}

TEST_CASE("fleet queries: a selection has one number per millisecond, and distinct labels") {
  two_rooms store;
  const auto at_ms = store.now_ms - 10;
  store.write({{at_ms, 1, 5}, {at_ms, 2, 6}, {at_ms + 1, 0, 0, "tidle"}}, "a.b");
  store.write({{at_ms, 3}}, "a_b");
  const auto items = store.select({"__name__=a_b"}).value().items;
  REQUIRE(items.size() == 2);
  CHECK(text_of(items[0].labels) == "[__name__: a_b][device: d][series: a.b]");
  CHECK(items[0].times_ms == std::vector{at_ms});
  CHECK(items[0].values == std::vector{2.0});
}

TEST_CASE("fleet queries: too many series for their steps, and too many points, are rejected") {
  two_rooms store;
  point_set points;
  for (int i = 0; i < 3000; ++i)
    points.add(partition_of(std::to_string(i)), std::to_string(i), "air.t", store.now_ms - 1, 1);
  store.write(std::move(points));
  auto fine = air();
  fine.until = from_ms(store.now_ms);
  fine.step = "10s";
  CHECK(store.query<series::bv_series_aggregate>(fine).error().code == "selection_too_large");
  selection_merger merger;
  series::bv_selected_series_list part{{{{}, {}, std::vector<double>(selected_points_max)}}, 1, 0};
  CHECK(merger.add(part));
  CHECK(merger.add(part).error().code == "selection_too_large");
}
