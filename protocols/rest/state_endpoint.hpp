#pragma once

#include <memory>

#include "protocols/rest/environment.hpp"

namespace bv::schema {
enum class instants : std::uint8_t;
}

namespace bv::rest {

/// What `?consistency=` asks for; linearizable if it is not there. Error `consistency_unknown`.
result<runtime::consistency> consistency_in(const target& where);

/// What `?times=` asks for: three decimals, or all that is known, for programs that go on counting with them.
result<schema::instants> times_in(const target& where);

/// A state's route. An entity addressed by path must exist; the caller's own is shown in its initial state
/// until it does.
std::unique_ptr<endpoint> make_state_endpoint(const environment& around, const schema::aggregate_contract& contract,
                                              const schema::route& route);

/// GET /api/actors/{type}/{id}
std::unique_ptr<endpoint> make_any_state_endpoint(const environment& around);

/// GET on the route of a query. Parameters of the path and of the query string are fields of the question.
std::unique_ptr<endpoint> make_query_endpoint(const environment& around, const schema::query_contract& query);

}  // namespace bv::rest
