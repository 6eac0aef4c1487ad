#include "protocols/mqtt/domain/rules/stored_rows.hpp"

#include <initializer_list>

namespace bv::mqtt {
namespace {

bytes varints(std::initializer_list<std::uint64_t> numbers) {
  bytes encoded;
  for (const auto number : numbers) storage::put_varint(encoded, number);
  return encoded;
}

/// Returns what follows them.
bytes_view read_varints(bytes_view stored, std::initializer_list<std::uint64_t*> numbers) {
  storage::decoder fields(stored);
  for (auto* const number : numbers) *number = fields.varint();
  return fields.rest;
}

}  // namespace

bytes to_row(const stream_row& row) {
  return varints(
             {row.number, row.first, row.end, row.size_bytes, row.subscriptions, row.readers, row.behind, row.at_end}) +
         row.quota;
}

void from_row(bytes_view stored, stream_row& row) {
  row.quota = read_varints(stored, {&row.number, &row.first, &row.end, &row.size_bytes, &row.subscriptions,
                                    &row.readers, &row.behind, &row.at_end});
}

bytes to_row(const message_row& row) {
  return varints({row.readers, row.size_bytes, row.is_shared ? 1U : 0U}) + broker::encode(row.entry);
}

void from_row(bytes_view stored, message_row& row) {
  std::uint64_t is_shared = 0;
  if (!broker::decode(read_varints(stored, {&row.readers, &row.size_bytes, &is_shared}), row.entry)) row.entry = {};
  row.is_shared = is_shared != 0;
}

bytes to_row(const queue_row& row) {
  auto encoded = varints({row.spill_stream});
  for (const auto& [filter, position] : row.positions) {
    storage::put_prefixed(encoded, filter);
    storage::put_varint(encoded, position.next);
    storage::put_prefixed(encoded, position.ended ? varints({position.end}) + broker::encode(*position.ended) : "");
  }
  return encoded;
}

void from_row(bytes_view stored, queue_row& row) {
  for (storage::decoder fields(read_varints(stored, {&row.spill_stream})); fields.ok && !fields.rest.empty();) {
    auto& position = row.positions.emplace(fields.prefixed(), stream_position{})->second;
    position.next = fields.varint();
    const auto ended = fields.prefixed();
    if (!ended.empty() && !broker::decode(read_varints(ended, {&position.end}), position.ended.emplace())) return;
  }
}

bytes to_row(const usage_row& row) { return varints({row.session_bytes, row.retained_bytes, row.queued_bytes}); }

void from_row(bytes_view stored, usage_row& row) {
  read_varints(stored, {&row.session_bytes, &row.retained_bytes, &row.queued_bytes});
}

bytes to_row(std::uint64_t number) { return varints({number}); }

void from_row(bytes_view stored, std::uint64_t& number) { read_varints(stored, {&number}); }

void append_change(bytes& changes, bytes_view key, const std::optional<bytes>& value) {
  storage::put_prefixed(changes, key);
  storage::put_varint(changes, value ? 1 : 0);
  if (value) storage::put_prefixed(changes, *value);
}

}  // namespace bv::mqtt
