#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "base/entity_key.hpp"
#include "base/result.hpp"
#include "base/schema/contract.hpp"
#include "base/schema/json/json.hpp"
#include "base/schema/json/made_ids.hpp"
#include "base/time.hpp"

namespace bv::schema {

/// What is known of a committed event besides its payload.
struct event_facts {
  std::uint16_t shard = 0;
  std::uint64_t offset = 0;
  const entity_key& entity;
  std::uint16_t ordinal = 0;
  timestamp at;
  std::string_view trace;  ///< W3C traceparent, or empty
  std::string_view correlation;
  std::string_view producer;        ///< the node's name
  std::string_view principal = {};  ///< a bv::signature; empty: the system
  std::uint64_t epoch = 0;          ///< restore epoch
};

/// "3-1041": shard and offset. Offsets repeat after a restore, so events that are written after one also carry the
/// restore epoch: "3-1041-1798425684000".
std::string event_id(std::uint16_t shard, std::uint64_t offset, std::uint64_t epoch = 0);

/// Who has caused an event, as far as its listeners are told. Who may hear of what is nobody's need not know who else uses it.
struct event_cause {
  std::string_view actor = {}, on_behalf_of = {};  ///< the second only if that is another
};
event_cause cause_of(const aggregate_contract& contract, std::string_view principal);

/// The envelope that every external channel carries: eventId, eventType, occurredAt, producer, traceId,
/// correlationId, schemaVersion, tenantId, partitionKey (`cart/alice`), payload. What is not known is an empty string.
/// Of what has an owner also `actor`, who has caused it, and `onBehalfOf` if he has done so as another.
/// `message` is the event as the journal holds it: its root is the contract's Event union.
result<std::string> event_json(const aggregate_contract& contract, const event_facts& about, bytes_view message,
                               instants how = instants::exact);

/// {"type":"cart","id":"alice","version":3,"events":["ecommerce.cart.checkout_started.v1"],"orderId":"o-17"}: with what was made for the
/// command's $generated fields, and `"location":"/api/orders/o-17"` if one is given.
std::string receipt_json(const aggregate_contract& contract, const entity_key& entity, std::uint64_t version,
                         std::span<const std::uint16_t> events, const made_ids& made = {},
                         std::string_view location = {});

/// The trace id of a well-formed traceparent; empty for any other text.
std::string_view trace_id_of(std::string_view traceparent);

}  // namespace bv::schema
