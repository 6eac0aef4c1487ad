#pragma once

#include <cstddef>
#include <string>
#include <string_view>

/// What the parts of a plan are called. check_scenario() tells problems of them under
/// these names, and whoever reads a file notes under the same ones where they stand in it.
namespace bv::sim::part {

/// Of a kind of props: "shelf MUG".
inline std::string prop(std::string_view kind, std::string_view name) {
  return std::string(kind) + " " + std::string(name);
}
inline std::string client(std::string_view name) { return "client " + std::string(name); }
/// Places count from 0, for people from 1.
inline std::string step(std::string_view name, std::size_t place) {
  return client(name) + ", step " + std::to_string(place + 1);
}
inline std::string fault(std::size_t place, std::string_view kind) {
  return "fault " + std::to_string(place + 1) + " (" + std::string(kind) + ")";
}
inline std::string clock(std::size_t node) { return "clock of n" + std::to_string(node + 1); }
inline std::string response(std::size_t place) { return "service response " + std::to_string(place + 1); }
inline std::string history(std::size_t place) { return "history " + std::to_string(place + 1); }
inline std::string query_result(std::size_t place) { return "query result " + std::to_string(place + 1); }
inline std::string expectation(std::size_t place) { return "expectation " + std::to_string(place + 1); }
inline std::string call_expectation(std::size_t place) { return "call expectation " + std::to_string(place + 1); }

}  // namespace bv::sim::part
