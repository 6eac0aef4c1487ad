#pragma once

#include <memory>

#include "sim/plan/playbook.hpp"

namespace bv::connector_sim {

// The simulated brokers report violations of these five.
inline constexpr sim::invariant_description events_delivered{
    "connector_delivered", "Every event reaches the broker, at the latest when an operator retries the dead letters."};
inline constexpr sim::invariant_description events_in_order{
    "connector_in_order", "An entity's events first reach the broker in version order, unless it has rejected one."};
inline constexpr sim::invariant_description ids_stable{
    "connector_ids_stable", "Every delivery of an event has the same ID and body, and no other event has that ID."};
inline constexpr sim::invariant_description stored_once{
    "connector_stored_once", "A database gets each event once and in version order, also after it was restored."};
inline constexpr sim::invariant_description window_bounded{
    "connector_window_bounded", "A connector never has more unconfirmed messages or records than its window."};

inline constexpr sim::invariant_description records_applied_once{
    "connector_applied_once",
    "Each valid incoming record is applied once and in order, and each invalid one becomes a dead letter."};

/// Checks the part of records_applied_once that the journal shows.
std::unique_ptr<sim::checker> make_applied_once_checker(const sim::plan& plan);

}  // namespace bv::connector_sim
