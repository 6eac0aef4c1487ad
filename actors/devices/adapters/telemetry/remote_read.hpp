#pragma once

#include <bitvelocity/adapter/http.hpp>
#include <bitvelocity/adapter/protocol.hpp>
#include <string>
#include <vector>

#include "actors/devices/telemetry/contracts/series.hpp"

namespace bv::telemetry {

/// The queries of a ReadRequest. Errors: `malformed_protobuf`, `message_too_large`, `remote_read_invalid`.
result<std::vector<series::select_bv_series>> parse_read_request(std::string_view message);

/// Appends the result of one query to a ReadResponse.
void append_query_result(std::string& response, const series::bv_selected_series_list& selected);

/// Adds the route of Prometheus's remote read. `node` must outlive it.
result<void> add_remote_read(http::route_table& routes, edge::door& node);

}  // namespace bv::telemetry
