// What a record asks for, in any of the formats of docs/api/incoming-records.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/schema/json/json_tape.hpp"
#include "base/trace_context.hpp"
#include "protocols/connector/inbound/record.hpp"
#include "protocols/connector/inbound/settings.hpp"

namespace bv::connector::inbound {

/// It has either a command or a signal. Its views refer to the record, its parsed body and the settings.
struct record_content {
  std::string entity;  ///< TYPE/ID
  std::string_view command, signal;
  const schema::json_node* payload = nullptr;
  std::optional<std::string_view> idempotency_key;
  std::string event_id;  ///< the source and ID of a CloudEvent
  remote_trace trace;
  std::string_view correlation;
  std::optional<std::uint64_t> expected_version;
};

/// `body` is null if the record has none. Errors: `empty_record`, `missing_entity`, `bad_address`, `bad_cloudevent`,
/// `bad_correlation_id`, `wrong_type`, `missing_field`, `unknown_field`, `duplicate_field`, `conflicting_field`.
result<record_content> read_content(const record& received, const schema::json_node* body, const settings& connector);

/// From the headers `traceparent` and `tracestate`.
remote_trace trace_in_headers(const record& received);

}  // namespace bv::connector::inbound
