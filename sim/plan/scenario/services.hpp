// The rules of the tables `[[service]]` and `[[expect_calls]]`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "sagas/engine/http/service_limits.hpp"
#include "sim/plan/plan.hpp"

namespace bv::sim {

/// Whether no domain has that service, and one of its tables has a method, a path or a status.
bool is_http_service(const plan& what, std::string_view name);
/// In the order of their first tables.
std::vector<std::string> http_service_names(const plan& what);
/// The code steps that have tables of their own (sim/plan/code_services.hpp), possibly with repetitions.
std::vector<std::string> code_service_names(const plan& what);
/// Each limit comes from the first of the service's tables that sets it.
sagas::http_service_limits limits_of_service(const plan& what, std::string_view name);

/// Whether two tables select the same requests, so that they apply one after the other.
bool same_sequence(const service_response& first, const service_response& second);
/// An empty method or pattern matches all. `*` matches any part of one segment. The query counts only if the pattern has one.
bool request_matches(std::string_view wanted_method, std::string_view pattern, std::string_view method,
                     std::string_view path);

/// Error `plan_value`.
result<void> check_response(const plan& what, const service_response& response);
result<void> check_call_expectation(const call_expectation& expected);

}  // namespace bv::sim
