#pragma once

#include <string_view>

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace bv::providers {

inline bytes key_of(std::string_view table, std::string_view tenant, std::string_view rest) {
  return bytes(table).append("/").append(tenant).append("/").append(rest);
}

/// `from`: the rows of a projection, or its served table.
template <class Row, class Table>
result<Row> row_or_empty(const Table& from, bytes_view key) {
  Row row;
  BV_ASSIGN(const auto stored, from.get(key));
  if (stored) BV_TRY(decode(*stored, row));
  return row;
}

// In `disputes`:
inline constexpr std::string_view disputes_name = "disputes";
inline bytes tally_key(std::string_view tenant, std::string_view payment_id) { return key_of("p", tenant, payment_id); }

// In `provider_statements`:
inline bytes run_key(std::string_view tenant, std::string_view run) { return key_of("r", tenant, run); }
/// Followed by the payment's id; of what was not made from here, by "?" and the provider's reference.
inline bytes entries_prefix(std::string_view tenant, std::string_view run) { return key_of("e", tenant, run) + "/"; }
/// Followed by the time of the capture and the payment's id.
inline bytes captures_prefix(std::string_view tenant) { return key_of("c", tenant, ""); }

}  // namespace bv::providers
