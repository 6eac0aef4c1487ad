#include "runtime/region/merge/import_record.hpp"

#include <utility>

#include "base/hash.hpp"
#include "runtime/entities/decided_events.hpp"

namespace bv::runtime::region {

std::string import_id(const import_record& record) {
  auto identity = record.entity + " " + std::to_string(record.at.ns);
  for (const auto& event : record.events) identity += " " + to_hex(hash128(event.payload));
  return "bv_import/" + to_hex(hash128(identity));
}

result<command_request> import_request(const import_record& record, import_source source) {
  BV_ASSIGN(auto entity, entity_key::parse(record.entity));
  return command_request{.entity = std::move(entity),
                         .command = is_command(record)
                                        ? record.events.front().payload
                                        : encode_decided(record.events, static_cast<std::uint64_t>(source)),
                         .command_id = import_id(record),
                         .from = {.principal = record.principal,
                                  .trace = record.trace,
                                  .correlation = record.correlation,
                                  .source = origin::node}};
}

}  // namespace bv::runtime::region
