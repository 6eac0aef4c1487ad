#include "tools/bench/telemetry/sensor_fleet.hpp"

#include <boost/json/parse.hpp>
#include <charconv>
#include <utility>

#include "actors/devices/telemetry/contracts/batch.hpp"
#include "protocols/edge/door/credentials.hpp"
#include "tools/bench/harness/bench_result.hpp"
#include "tools/bench/harness/http_load.hpp"

namespace bv::bench {
namespace {

/// For `scaled` >= 10^places.
void append_decimal(std::string& out, std::int64_t scaled, std::size_t places) {
  std::array<char, 24> digits{};
  const auto* const end = std::to_chars(digits.begin(), digits.end(), scaled).ptr;
  out.append(digits.cbegin(), end - places);
  if (places > 0) out.append(".").append(end - places, end);
}

}  // namespace

sensor_fleet::sensor_fleet(const std::string& prefix, std::size_t device_count, std::uint64_t seed,
                           std::optional<unsigned> partition)
    : random_(runtime::derive_seed(seed, prefix)), levels_(device_count, {214, 480, 101'325, 1'000'000, 0}) {
  for (std::size_t number = 0; devices_.size() < device_count; ++number)
    if (auto device = prefix + std::to_string(number); !partition || telemetry::partition_of(device) == *partition)
      devices_.push_back(std::move(device));
}

void sensor_fleet::read(std::int64_t at_ms, std::string& lines) {
  const auto up_to = [this](std::int64_t most) {
    return static_cast<std::int64_t>(random_.next() % static_cast<std::uint64_t>(most + 1));
  };
  const auto ending = ' ' + std::to_string(at_ms) + '\n';
  for (std::size_t number = 0; auto& [temperature, humidity, pressure, energy, running] : levels_) {
    temperature = std::max<std::int64_t>(10, temperature + up_to(2) - 1);
    humidity = std::max<std::int64_t>(10, humidity + up_to(4) - 2);
    pressure += up_to(2) - 1;
    energy += up_to(20);
    running ^= up_to(99) == 0 ? 1 : 0;
    lines.append("env,device=").append(devices_[number++]);
    append_decimal(lines.append(" temperature="), temperature, 1);
    append_decimal(lines.append(",humidity="), humidity, 1);
    append_decimal(lines.append(",pressure="), pressure + up_to(30) - 15, 2);
    append_decimal(lines.append(",energy="), energy, 0);
    append_decimal(lines.append(",running="), running, 0);
    lines += ending;
  }
}

result<void> sensor_fleet::backfill(const http_client::address& node, std::int64_t from_ms, std::int64_t until_ms,
                                    std::int64_t interval_ms) {
  constexpr std::size_t request_bytes = 1'500'000;
  for (std::string lines; from_ms < until_ms; lines.clear()) {
    for (; from_ms < until_ms && lines.size() < request_bytes; from_ms += interval_ms) read(from_ms, lines);
    BV_TRY(ask_once(static_cast<std::uint16_t>(std::stoi(node.port)), influx_request(lines)));
  }
  return {};
}

std::string influx_request(std::string_view lines) {
  return http_request("POST /write?precision=ms", "bench", lines, "text/plain");
}

std::string chart_path(const std::string& device, std::int64_t from_ms, std::int64_t until_ms, std::string_view step) {
  return "/api/bv/telemetry/devices/" + device +
         "/buckets?series=env.temperature&from=" + to_rfc3339(telemetry::from_ms(from_ms)) +
         "&until=" + to_rfc3339(telemetry::from_ms(until_ms)) + "&step=" + std::string(step);
}

result<void> check_point_count(const http_client::address& node, const std::string& device, std::uint64_t expected) {
  BV_ASSIGN(const auto answer, http_client::get(node, chart_path(device, 1, wall_ms() + telemetry::day_ms, "9999h")));
  if (answer.status != 200) return check_failed("a chart of " + device + " failed: " + answer.body);
  std::uint64_t count = 0;
  const auto chart = boost::json::parse(answer.body);
  for (const auto& bucket : chart.at("items").as_array()) count += bucket.at("count").to_number<std::uint64_t>();
  if (count == expected) return {};
  return check_failed(device + " has " + std::to_string(count) + " of " + std::to_string(expected) + " points");
}

std::int64_t wall_ms() { return telemetry::to_ms(edge::machine_time()); }

}  // namespace bv::bench
