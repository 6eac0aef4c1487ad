#pragma once

#include <boost/json/fwd.hpp>
#include <string>

namespace bv::tools {

/// A flight_report() for people: a line and a bar for each entry, then the sums.
std::string draw_time_line(const boost::json::object& report);

}  // namespace bv::tools
