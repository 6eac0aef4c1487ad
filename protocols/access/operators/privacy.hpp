#pragma once

#include "protocols/access/operators/data_subject.hpp"

/// `bv privacy`. Both operations read the whole log and block. Errors: those of find_data_subject().
namespace bv::access {

/// The subject's entities, with their states and events, and the subject's events in other entities.
result<json::object> export_personal_data(const privacy_request& request);

/// Destroys the subject's keys on all nodes, and reports the data that this does not erase. Idempotent.
/// Error `person_has_open_items`, unless `force` is set; `person_has_retained_data`.
result<json::object> erase_personal_data(const privacy_request& request, bool force);

}  // namespace bv::access
