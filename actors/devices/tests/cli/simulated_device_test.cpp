#include "actors/devices/cli/simulated_device.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <vector>

namespace bv::tools::devices {

using namespace std::chrono_literals;

namespace {

constexpr timestamp start{1'772'352'000'000'000'000};
constexpr std::size_t freezer_1 = 0, room_1 = 1, meter_1 = 2, freezer_2 = 4, room_2 = 5;

std::string lines_until(simulated_device& device, duration after_start) {
  std::string lines;
  while (device.next_reading() < start + after_start) device.read(lines);
  return lines;
}

std::vector<double> values_of(const std::string& lines, const std::string& series) {
  std::vector<double> values;
  std::istringstream input(lines);
  for (std::string line; std::getline(input, line);)
    if (line.starts_with(series + ",")) values.push_back(std::stod(line.substr(line.find("value=") + 6)));
  return values;
}

}  // namespace

TEST_CASE("simulated device: IDs are unique, and the seed determines the readings") {
  std::set<std::string> ids;
  for (std::size_t index = 0; index < 20; ++index) {
    simulated_device first(index, 1, 1s, start - 1h, start), same(index, 1, 1s, start - 1h, start),
        other(index, 2, 1s, start - 1h, start);
    const auto lines = lines_until(first, 5min);
    CHECK(lines == lines_until(same, 5min));
    CHECK(lines != lines_until(other, 5min));
    CHECK(ids.insert(first.id()).second);
  }
}

TEST_CASE("simulated device: history has one reading per minute, and the run one per interval") {
  simulated_device device(freezer_2, 1, 500ms, start - 1h, start);
  CHECK(values_of(lines_until(device, 0s), "temperature").size() == 60);
  CHECK(values_of(lines_until(device, 10s), "temperature").size() == 20);
}

TEST_CASE("simulated device: only a faulty freezer exceeds -15 degrees, and it recovers") {
  simulated_device faulty(freezer_1, 1, 1s, start, start), healthy(freezer_2, 1, 1s, start, start);
  CHECK(values_of(lines_until(faulty, 10s), "temperature").back() > -15);
  CHECK(values_of(lines_until(faulty, 3min), "temperature").back() < -15);
  CHECK(std::ranges::max(values_of(lines_until(healthy, 1h), "temperature")) < -15);
}

TEST_CASE("simulated device: one room sends invalid values, and another is offline for two minutes") {
  simulated_device broken(room_1, 1, 1s, start, start), offline(room_2, 1, 1s, start, start);
  CHECK(lines_until(broken, 2min).find("\"E42\"") != std::string::npos);
  CHECK(values_of(lines_until(offline, 2min), "temperature").size() == 1);
  CHECK(values_of(lines_until(offline, 3min), "temperature").size() == 60);
}

TEST_CASE("simulated device: settings change the readings") {
  simulated_device room(room_1, 1, 1h, start, start), meter(meter_1, 1, 1s, start, start);
  lines_until(room, 1s);
  room.configure({.interval = 1s, .setpoint = 10});
  CHECK(values_of(lines_until(room, 5min), "temperature").back() < 12);
  CHECK(std::ranges::is_sorted(values_of(lines_until(meter, 5min), "energy")));
  meter.configure({.interval = 1s, .on = false});
  CHECK(values_of(lines_until(meter, 6min), "power") == std::vector<double>(60, 0));
  meter.configure({.interval = 1s, .disabled = true});
  CHECK(lines_until(meter, 7min).empty());
}

}  // namespace bv::tools::devices
