#pragma once

#include <bitvelocity/saga.hpp>
#include <memory>
#include <vector>

namespace bv::devices {

/// What follows from a monitor's events: alerts, their notifications, and counts for the inventory.
std::vector<sagas::reaction> reactions();

/// Brings committed telemetry, and changes of rules, shelves and devices, to the monitors.
std::shared_ptr<runtime::event_handler> make_monitor_feed(runtime::note_handler notes);

/// Ends an order's claims on the shelves when it ships or gives up its units.
std::shared_ptr<runtime::event_handler> make_shelf_claims();

}  // namespace bv::devices
