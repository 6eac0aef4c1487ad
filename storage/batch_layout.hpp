#pragma once

#include <limits>
#include <string>

#include "storage/batch.hpp"

/// The parts of a batch's encoding (batch.cpp), for the code that rewrites stored batches.
namespace bv::storage::layout {

constexpr std::uint32_t batch_magic = 0x31425642;  // "BVB1"
constexpr std::uint8_t batch_format = 1;
constexpr std::uint8_t control_format = 2;
constexpr std::uint8_t retention_format = 3;
constexpr std::uint8_t range_format = 4;
constexpr std::size_t header_hashed_size = 4 + 1 + 4 * 8 + 3 * 4;
constexpr std::size_t header_size = header_hashed_size + 8;
constexpr std::size_t record_head_size = 4 + 8;
constexpr std::size_t control_head_size = 1 + 8;
/// Follows the header of a range record, and is followed by its checksum.
constexpr std::size_t range_summary_size = 4 * sizeof(std::uint64_t);
constexpr std::size_t body_size_max = std::numeric_limits<std::uint32_t>::max();

// Which of the fields that are mostly zero a record holds.
enum record_flag : std::uint8_t {
  has_command_id = 1,
  has_body_hash = 2,
  has_wake_before = 4,
  has_wake_after = 8,
  has_state = 16,  // only in a batch of the retention format, as the next one
  is_dropped = 32
};

struct header_fields {
  std::uint8_t format;
  term_number term;
  log_index index;
  event_offset first_offset;
  timestamp written_at;
  std::uint32_t records, events;
  std::size_t body_size;
};

/// Overwrites the first header_size bytes of `batch`.
void write_header(bytes& batch, const header_fields& of);

/// Appends a record's body.
void put_record(bytes& out, const record_view& record, std::span<const event_view> events);
/// Appends the body of a record that replaces `events` events of `type`.
void put_dropped(bytes& out, bytes_view type, std::uint64_t events, log_index state_at);
/// Puts size and checksum before the record that begins at `start` and goes to the end.
void seal_record(bytes& data, std::size_t start);

/// The body of the record at `at`, its checksum verified.
result<bytes_view> record_at(bytes_view data, std::size_t at, bool verifies = true);
/// `events_max`: what the batch says that it has. A dropped record leaves `events` empty.
bool take_record(bytes_view body, std::uint32_t events_max, record_view& record, std::vector<event_view>& events);

tl::unexpected<error> corrupt(std::string what);

}  // namespace bv::storage::layout
