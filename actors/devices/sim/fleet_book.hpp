#pragma once

#include <bitvelocity/simulation/checker.hpp>
#include <bitvelocity/simulation/playbook.hpp>
#include <map>
#include <optional>
#include <string>

#include "actors/devices/contracts/alert_rule.hpp"
#include "actors/devices/contracts/shelf.hpp"

namespace bv::devices {

/// What the log of one system says about devices, their points and their rules, without any monitor. Keys are IDs.
struct fleet_book {
  template <class Value>
  struct dated {
    Value value;
    timestamp committed_at;
  };
  struct membership {
    std::string group;
    bool active = false;
  };
  struct reading {
    timestamp time;
    double value = 0;
  };

  void take(const sim::observed_record& record);

  /// The newest point of a series, if it was committed after `since` and after the device's last change. Only such a
  /// point is certain to have been evaluated.
  [[nodiscard]] std::optional<double> value_since(const std::string& device, const std::string& series,
                                                  timestamp since) const;

  std::map<std::string, dated<membership>> devices;
  std::map<std::string, dated<alert_rule::definition>> rules;
  std::map<std::string, dated<shelf::mapping>> shelves;
  std::map<std::pair<std::string, std::string>, dated<reading>> newest;  ///< by device and series
};

/// Whether the run ends with enough quiet time for a timer of so many seconds to fire.
bool outlasts(const sim::plan& of, std::uint32_t seconds);

}  // namespace bv::devices
