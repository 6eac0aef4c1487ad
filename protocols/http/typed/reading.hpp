#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/edge/live/event_page.hpp"
#include "protocols/edge/rights/caller.hpp"

namespace bv::http {

// What a client means by the arguments of an aggregate's operation.

/// The entity of that id; without one his own, if one of the routes says so. Error `missing_field`.
result<entity_key> entity_meant(const schema::aggregate_contract& of, const std::vector<schema::route>& routes,
                                const edge::caller& who, std::string_view id);
/// The same by the routes of its state.
inline result<entity_key> entity_meant(const schema::aggregate_contract& of, const edge::caller& who,
                                       std::string_view id) {
  return entity_meant(of, of.state_routes(), who, id);
}

/// Whether it is there also before its first event, as everybody has a cart.
bool is_always_there(const schema::aggregate_contract& of, const edge::caller& who, const entity_key& entity);

/// Events of that aggregate alone, of one entity if there is an id. Errors: as event_filter::parse().
result<edge::event_filter> events_meant(const schema::aggregate_contract& of, const edge::caller& who,
                                        std::string_view id, const std::vector<std::string>& types);

inline constexpr std::uint32_t history_count_usual = 100, history_count_max = 1000;
/// How many events of a history. Errors: `below_min`, `above_max`, at `where`.
result<std::size_t> history_count(std::optional<std::uint64_t> said, std::string_view where);

}  // namespace bv::http
