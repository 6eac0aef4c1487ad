#include "actors/devices/cli/simulated_device.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <numbers>

namespace bv::tools::devices {
namespace {

using namespace std::chrono_literals;

struct kind_names {
  std::string_view id, group, title;
};
constexpr std::array<kind_names, 4> names_of_kinds{{{"freezer", "freezers", "Freezer"},
                                                    {"room", "rooms", "Room thermometer"},
                                                    {"meter", "meters", "Power meter"},
                                                    {"shelf", "shelves", "Shelf scale"}}};
constexpr std::array<std::string_view, 3> locations{"shop", "warehouse", "office"};

constexpr double shelf_units_max = 24;

const kind_names& names_of(device_kind kind) { return names_of_kinds.at(static_cast<std::size_t>(kind)); }
std::size_t index_without_shelf(std::size_t index) { return index > shelf_index ? index - 1 : index; }
double seconds_in(duration span) { return std::chrono::duration<double>(span).count(); }
std::string decimal(double value, int decimals) { return fmt::format("{:.{}f}", value, decimals); }

}  // namespace

std::string group_of(device_kind kind) { return "sim-" + std::string(names_of(kind).group); }

simulated_device::simulated_device(std::size_t index, std::uint64_t seed, duration interval, timestamp first_reading,
                                   timestamp start)
    : kind_(index == shelf_index ? device_kind::shelf : static_cast<device_kind>(index_without_shelf(index) % 3)),
      number_(index == shelf_index ? 1 : index_without_shelf(index) / 3 + 1),
      id_(fmt::format("sim-{}-{}", names_of(kind_).id, number_)),
      random_(runtime::derive_seed(seed, id_)),
      phase_(random_.fraction()),
      settings_{.interval = interval, .setpoint = kind_ == device_kind::freezer ? -20.0 : 21.0},
      start_(start),
      previous_(first_reading),
      next_(first_reading),
      level_(kind_ == device_kind::shelf ? shelf_units_max : settings_.setpoint) {
  // As if it had measured 1 kW since 2020, so that successive runs give similar totals.
  constexpr timestamp installed{1'577'836'800'000'000'000};
  if (kind_ == device_kind::meter) level_ = seconds_in(first_reading - installed) / 3600;
}

std::string simulated_device::name() const { return fmt::format("{} {}", names_of(kind_).title, number_); }

std::string_view simulated_device::location() const { return locations.at((number_ - 1) % locations.size()); }

void simulated_device::configure(const device_settings& settings) {
  settings_ = settings;
  if (previous_ >= start_) next_ = std::min(next_, previous_ + settings_.interval);
}

bool simulated_device::has_fault() const {
  if (next_ >= start_) return (next_ - start_) % 10min < 2min;
  return (duration{next_.ns} + std::chrono::duration_cast<duration>(7h * phase_)) % 7h < 40min;
}

double simulated_device::wave(duration period) const {
  return std::sin(2 * std::numbers::pi * (seconds_in(duration{next_.ns} % period) / seconds_in(period) + phase_));
}

double simulated_device::noise(double amplitude) { return amplitude * (random_.fraction() - random_.fraction()); }

void simulated_device::approach(double target, duration lag, double elapsed_s) {
  level_ += (target - level_) * (1 - std::exp(-elapsed_s / seconds_in(lag)));
}

void simulated_device::append(std::string& lines, std::string_view series, std::string_view value) const {
  fmt::format_to(std::back_inserter(lines), "{},device={} value={} {}\n", series, id_, value, duration{next_.ns} / 1ms);
}

void simulated_device::read_meter(std::string& lines, double elapsed_s) {
  const bool overloaded = number_ % 4 == 1 && has_fault();
  const auto watts = settings_.on ? (overloaded ? 3400 : 620) + 260 * wave(24h) + 90 * wave(17min) + noise(25) : 0;
  level_ += watts * elapsed_s / 3.6e6;
  append(lines, "power", decimal(watts, 0));
  append(lines, "voltage", decimal(231 - watts / 900 + noise(0.6), 1));
  append(lines, "energy", decimal(level_, 3));
}

void simulated_device::read_shelf(std::string& lines, double elapsed_s) {
  const auto seconds_per_sale = next_ >= start_ ? 15.0 : 1800.0;
  if (random_.fraction() < elapsed_s / seconds_per_sale) level_ = level_ > 1 ? level_ - 1 : shelf_units_max;
  append(lines, "weight", decimal(shelf_tare + level_ * shelf_unit_weight + noise(0.01), 2));
}

void simulated_device::read(std::string& lines) {
  const auto elapsed_s = seconds_in(next_ - previous_);
  const bool faulty = number_ % 4 == 1 && has_fault();
  const bool offline = kind_ == device_kind::room && number_ % 4 == 2 && has_fault() && next_ != start_;
  if (settings_.disabled || offline) {
    // No reading.
  } else if (kind_ == device_kind::freezer) {
    approach(faulty ? -6 : settings_.setpoint + 1.2 * wave(40min), 15s, elapsed_s);
    append(lines, "temperature", decimal(level_ + noise(0.08), 1));
    append(lines, "door", faulty ? "true" : "false");
  } else if (kind_ == device_kind::room) {
    approach(settings_.setpoint + 1.5 * wave(24h) + 0.2 * wave(167min), 30s, elapsed_s);
    append(lines, "temperature", decimal(level_ + noise(0.06), 1));
    append(lines, "humidity",
           faulty && random_.below(4) == 0 ? "\"E42\"" : decimal(46 - 7 * wave(24h) + noise(0.4), 1));
    append(lines, "battery", decimal(70 + 25 * wave(24h * 200), 0));
  } else if (kind_ == device_kind::meter) {
    read_meter(lines, elapsed_s);
  } else {
    read_shelf(lines, elapsed_s);
  }
  previous_ = next_;
  next_ = next_ >= start_ ? next_ + settings_.interval
                          : std::min(start_, next_ + std::max(settings_.interval, history_interval));
}

}  // namespace bv::tools::devices
