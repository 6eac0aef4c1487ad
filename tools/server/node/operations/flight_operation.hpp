#pragma once

#include <memory>

#include "protocols/admin/operation.hpp"
#include "runtime/flight_recorder.hpp"

namespace bv::tools {

inline constexpr int flight_seconds_max = 86'400, flight_detail_seconds_max = 60;

/// `flight`: a flight_report() of the last `seconds`; with `detail`, of everything in the next. `at_least_us`: what is
/// listed. `recorder` must outlive it.
std::unique_ptr<admin::operation> make_flight_operation(runtime::flight_recorder& recorder);

}  // namespace bv::tools
