#pragma once

#include "runtime/common/query_of.hpp"

namespace bv::connectors {

/// The states of all connectors. Retention asks it which events they still need.
std::unique_ptr<runtime::projection> make_connector_list();
/// Leaves the lag of each row at 0: it depends on the log, so protocols/connector adds it.
std::unique_ptr<runtime::query_handler> make_list_connectors(common::view_handle view);

}  // namespace bv::connectors
