#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace bv::tools::devices {

enum class device_kind { freezer, room, meter, shelf };

/// The only shelf. The other devices are freezers, rooms and meters in turn.
inline constexpr std::size_t shelf_index = 3;
/// The shelf's scale, in kg.
inline constexpr double shelf_tare = 1.2, shelf_unit_weight = 0.35;
/// Readings before the start of a run are at least this far apart.
inline constexpr duration history_interval = std::chrono::minutes{1};

/// What a twin can change.
struct device_settings {
  duration interval{};
  double setpoint = 0;  ///< °C, of freezers and rooms
  bool on = true;       ///< of meters
  bool disabled = false;
};

/// One sensor, without I/O. The same seed, index and times give the same readings.
///
/// Every fourth device of a kind has a fault for the first 2 of every 10 minutes of the run, and for 40 minutes of every
/// 7 hours of its history: a freezer's door is open, a meter is overloaded, a room's humidity sensor sends an error
/// text, or another room's thermometer is offline.
class simulated_device {
 public:
  /// The first reading is at `first_reading`, and the run begins at `start`.
  simulated_device(std::size_t index, std::uint64_t seed, duration interval, timestamp first_reading, timestamp start);

  [[nodiscard]] device_kind kind() const { return kind_; }
  [[nodiscard]] const std::string& id() const { return id_; }
  [[nodiscard]] std::string name() const;
  [[nodiscard]] std::string_view location() const;
  [[nodiscard]] timestamp next_reading() const { return next_; }
  [[nodiscard]] const device_settings& settings() const { return settings_; }
  void configure(const device_settings& settings);

  /// Appends the next reading as line protocol with times in ms, unless the device is offline or disabled.
  void read(std::string& lines);

 private:
  [[nodiscard]] bool has_fault() const;
  /// From -1 to 1 over `period`, at the time of the next reading.
  [[nodiscard]] double wave(duration period) const;
  double noise(double amplitude);
  /// Moves `level_` towards `target` with the time constant `lag`.
  void approach(double target, duration lag, double elapsed_s);
  void append(std::string& lines, std::string_view series, std::string_view value) const;
  void read_meter(std::string& lines, double elapsed_s);
  void read_shelf(std::string& lines, double elapsed_s);

  device_kind kind_;
  std::size_t number_;  ///< within the kind, from 1
  std::string id_;
  runtime::random_source random_;
  double phase_;
  device_settings settings_;
  timestamp start_, previous_, next_;
  double level_ = 0;  ///< the temperature, the energy in kWh, or the units on the shelf
};

/// "sim-freezers"
std::string group_of(device_kind kind);

}  // namespace bv::tools::devices
