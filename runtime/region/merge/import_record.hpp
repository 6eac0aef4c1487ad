#pragma once

#include <cstdint>
#include <string>

#include "base/schema/cluster/outbox.hpp"
#include "runtime/gateway.hpp"

namespace bv::schema {
class aggregate_contract;
}

namespace bv::runtime::region {

/// The events of one mergeable command, on their way to the primary's log.
using import_record = outbox::import_record;

/// As the ordinal of a record's only event: the payload is a command, which the primary decides again. Such a record is
/// dropped if the primary rejects it.
inline constexpr std::uint16_t command_ordinal = 0xffff;
inline bool is_command(const import_record& record) {
  return record.events.size() == 1 && record.events.front().ordinal == command_ordinal;
}

/// An import's record has one of these as its body hash.
enum class import_source : std::uint64_t { outbox = 0x6276'696d'706f'7201, backlog = 0x6276'696d'706f'7202 };

/// The command ID of its import. It depends only on the entity, the time of the decision and the events.
std::string import_id(const import_record& record);
/// Error: `bad_address`.
result<command_request> import_request(const import_record& record, import_source source);

}  // namespace bv::runtime::region
