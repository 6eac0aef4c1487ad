#pragma once

#include <functional>

#include "base/schema/contract.hpp"
#include "sim/record/record.hpp"
#include "sim/record/recorded_runs.hpp"

namespace bv::sim {

/// Adds a [[service]] table for each attempt of a call to a service, and expects the HTTP requests that succeeded.
void record_services(const recorded_runs& recorded, recording& out);

/// Fails if the reader may not see a query's results.
using query_check = std::function<result<void>(const schema::query_contract&)>;

/// Adds a [[query]] table for each result. `may_read` may be null. Errors: its own.
result<void> record_queries(const recorded_runs& recorded, const query_check& may_read, recording& out);

}  // namespace bv::sim
