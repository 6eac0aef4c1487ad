#pragma once

#include <cstdint>

#include "protocols/connector/inbound/record.hpp"
#include "protocols/connector/inbound/settings.hpp"
#include "protocols/edge/contract_book.hpp"
#include "protocols/edge/spans/request_span.hpp"
#include "runtime/gateway.hpp"
#include "runtime/random.hpp"

namespace bv::connector::inbound {

/// Where a command's ID comes from.
enum class id_source : std::uint8_t {
  sender,  ///< an idempotency key, or the ID of what the command creates
  record,  ///< the record's source and content, so no other command has it
  random,  ///< it protects the consumer's retries, but not a redelivery
};

struct record_command {
  runtime::command_request request;
  id_source id_from = id_source::record;
  /// The gateway chooses the key for personal fields by the entity's owner, which an earlier command may set.
  bool has_personal_fields = false;
  edge::request_span span = {};  ///< continues the producer's trace; it has no name yet
};

/// Errors: those of json_tape::parse(), read_content() and edge::take_in(); `bad_idempotency_key`.
result<record_command> command_of(const record& received, const settings& connector,
                                  const edge::contract_book& contracts, runtime::random_source& random,
                                  runtime::tracer& tracer);

}  // namespace bv::connector::inbound
