// The bytes of one batch. The header has a checksum of its own, so that a binary search over headers need not
// read bodies; each record has one, so that damage is named to the byte and a reader that wants one record
// pays for no other. Lengths are part of what a checksum covers: a flipped length moves the covered bytes
// and fails as surely as a flipped byte.
#include "storage/batch.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/assert.hpp"
#include "storage/batch_layout.hpp"
#include "storage/coding.hpp"

namespace bv::storage::layout {
namespace {

std::uint8_t flags_of(const record_view& record) {
  std::uint8_t flags = 0;
  if (record.command_id != hash128_value{}) flags |= has_command_id;
  if (record.body_hash != 0) flags |= has_body_hash;
  if (record.wake_before.ns != 0) flags |= has_wake_before;
  if (record.wake_after.ns != 0) flags |= has_wake_after;
  if (!record.state.empty()) flags |= has_state;
  return flags;
}

/// The most that put_record() appends.
std::size_t record_size_max(const record_view& record, std::span<const event_view> events) {
  constexpr std::size_t varint_size_max = 10, record_numbers_size = 1 + 9 * varint_size_max + 6 * sizeof(std::uint64_t);
  auto size = record_numbers_size + record.entity.size() + record.reply.size() + record.principal.size() +
              record.trace.size() + record.correlation.size() + record.state.size();
  for (const auto& event : events) size += 2 * varint_size_max + event.payload.size();
  return size;
}

}  // namespace

/// Resizes `out` once: appending field by field costs more than twice as much.
[[gnu::flatten]] void put_record(bytes& out, const record_view& record, std::span<const event_view> events) {
  const auto start = out.size();
  out.resize(start + record_size_max(record, events));
  char* at = out.data() + start;
  const auto fixed = [&](auto number) { std::memcpy(std::exchange(at, at + sizeof number), &number, sizeof number); };
  const auto varint = [&](std::uint64_t number) {
    for (; number >= 0x80; number >>= 7) fixed(static_cast<std::uint8_t>(number | 0x80));
    fixed(static_cast<std::uint8_t>(number));
  };
  const auto prefixed = [&](bytes_view data) {
    varint(data.size());
    at += data.copy(at, data.size());
  };
  const auto flags = flags_of(record);
  fixed(flags);
  prefixed(record.entity);
  varint(record.version);
  varint(record.previous.value);
  fixed(record.at.ns);
  if (flags & has_wake_before) fixed(record.wake_before.ns);
  if (flags & has_wake_after) fixed(record.wake_after.ns);
  if (flags & has_command_id) {
    fixed(record.command_id.high);
    fixed(record.command_id.low);
  }
  if (flags & has_body_hash) fixed(record.body_hash);
  prefixed(record.reply);
  prefixed(record.principal);
  prefixed(record.trace);
  prefixed(record.correlation);
  if (flags & has_state) prefixed(record.state);
  varint(events.size());
  for (const auto& event : events) {
    varint(event.ordinal);
    prefixed(event.payload);
  }
  out.erase(static_cast<std::size_t>(at - out.data()));
}

void put_dropped(bytes& out, bytes_view type, std::uint64_t events, log_index state_at) {
  out.push_back(static_cast<char>(is_dropped));
  put_prefixed(out, type);
  put_varint(out, events);
  put_varint(out, state_at.value);
}

static bool take_dropped(decoder& in, std::uint32_t events_max, record_view& record) {
  record.dropped = true;
  record.entity = in.prefixed();
  const auto count = in.varint();
  record.previous = log_index{in.varint()};
  if (!in.ok || !in.rest.empty() || count > events_max) return false;
  record.event_count = static_cast<std::uint32_t>(count);
  return true;
}

[[gnu::flatten]] bool take_record(bytes_view body, std::uint32_t events_max, record_view& record,
                                  std::vector<event_view>& events) {
  decoder in(body);
  record = {};
  events.clear();
  const auto flags = in.fixed<std::uint8_t>();
  if (flags & is_dropped) return take_dropped(in, events_max, record);
  record.entity = in.prefixed();
  record.version = in.varint();
  record.previous = log_index{in.varint()};
  record.at.ns = in.fixed<std::int64_t>();
  if (flags & has_wake_before) record.wake_before.ns = in.fixed<std::int64_t>();
  if (flags & has_wake_after) record.wake_after.ns = in.fixed<std::int64_t>();
  if (flags & has_command_id) {
    record.command_id.high = in.fixed<std::uint64_t>();
    record.command_id.low = in.fixed<std::uint64_t>();
  }
  if (flags & has_body_hash) record.body_hash = in.fixed<std::uint64_t>();
  record.reply = in.prefixed();
  record.principal = in.prefixed();
  record.trace = in.prefixed();
  record.correlation = in.prefixed();
  if (flags & has_state) record.state = in.prefixed();
  const auto count = in.varint();
  // An event takes two bytes at least: a count beyond that is a lie, and must not size an allocation.
  if (!in.ok || count > in.rest.size() / 2) return false;
  record.event_count = static_cast<std::uint32_t>(count);
  events.reserve(count);
  for (std::uint64_t i = 0; i < count; ++i) {
    const auto ordinal = in.varint();
    if (ordinal > std::numeric_limits<std::uint16_t>::max()) return false;
    events.push_back({static_cast<std::uint16_t>(ordinal), in.prefixed()});
  }
  return in.ok && in.rest.empty();
}

tl::unexpected<error> corrupt(std::string what) {
  return failure(error_kind::internal, "journal_corrupt", std::move(what));
}

void write_header(bytes& batch, const header_fields& of) {
  BV_ASSERT(batch.size() >= header_size, "the batch has no room for its header");
  std::size_t at = 0;
  const auto put = [&](auto number) {
    std::memcpy(&batch[std::exchange(at, at + sizeof number)], &number, sizeof number);
  };
  put(batch_magic);
  put(of.format);
  put(of.term.value);
  put(of.index.value);
  put(of.first_offset.value);
  put(of.written_at.ns);
  put(of.records);
  put(of.events);
  put(static_cast<std::uint32_t>(of.body_size));
  put(hash64(bytes_view(batch.data(), at)));
  BV_ASSERT(at == header_size, "the header's size does not match its fields");
}

static std::uint64_t control_checksum(const control_view& content) {
  bytes covered(1, static_cast<char>(content.kind));
  return hash64(covered.append(content.body));
}

void seal_record(bytes& data, std::size_t start) {
  const bytes_view body = bytes_view(data).substr(start + record_head_size);
  const auto size = static_cast<std::uint32_t>(body.size());
  const auto checksum = hash64(body);
  std::memcpy(data.data() + start, &size, sizeof size);
  std::memcpy(data.data() + start + sizeof size, &checksum, sizeof checksum);
}

result<bytes_view> record_at(bytes_view data, std::size_t at, bool verifies) {
  decoder in(data.substr(at));
  const auto size = in.fixed<std::uint32_t>();
  const auto checksum = in.fixed<std::uint64_t>();
  if (!in.ok || size > in.rest.size()) return corrupt("a record at byte " + std::to_string(at) + " is truncated");
  const auto body = in.rest.substr(0, size);
  if (verifies && hash64(body) != checksum)
    return corrupt("the checksum of the record at byte " + std::to_string(at) + " does not match");
  return body;
}

}  // namespace bv::storage::layout

namespace bv::storage {

batch_builder::batch_builder(log_index index, event_offset first_offset) : index_(index), first_offset_(first_offset) {}

void batch_builder::add(const record_view& record, std::span<const event_view> events) {
  // Most batches have one or two records, so growing field by field would be most of their cost.
  const auto start = size_bytes();
  const auto needed = start + layout::record_head_size + layout::record_size_max(record, events);
  if (needed > data_.capacity()) data_.reserve(std::max(needed, 2 * data_.capacity()));
  data_.resize(start + layout::record_head_size);
  layout::put_record(data_, record, events);
  BV_ASSERT(data_.size() - layout::header_size <= layout::body_size_max, "a batch is larger than its format allows");
  layout::seal_record(data_, start);
  has_state_ = has_state_ || !record.state.empty();
  ++records_;
  events_ += static_cast<std::uint32_t>(events.size());
}

bool batch_builder::empty() const { return records_ == 0; }
std::size_t batch_builder::size_bytes() const { return std::max(data_.size(), layout::header_size); }
std::uint32_t batch_builder::record_count() const { return records_; }
log_index batch_builder::index() const { return index_; }
event_offset batch_builder::first_offset() const { return first_offset_; }
event_offset batch_builder::next_offset() const { return event_offset{first_offset_.value + events_}; }

bytes batch_builder::finish(term_number term, timestamp written_at) && {
  const auto format = has_state_ ? layout::retention_format : layout::batch_format;
  data_.resize(size_bytes());
  layout::write_header(
      data_, {format, term, index_, first_offset_, written_at, records_, events_, data_.size() - layout::header_size});
  return std::move(data_);
}

bytes seal_control_batch(log_index index, event_offset first_offset, term_number term, const control_view& content) {
  BV_ASSERT(content.body.size() <= layout::body_size_max - layout::control_head_size, "a control batch is too large");
  bytes data(layout::header_size, '\0');
  layout::write_header(
      data,
      {layout::control_format, term, index, first_offset, {}, 0, 0, layout::control_head_size + content.body.size()});
  put_fixed(data, content.kind);
  put_fixed(data, layout::control_checksum(content));
  return data.append(content.body);
}

result<batch_reader> batch_reader::open(bytes_view data) {
  if (data.size() < layout::header_size)
    return layout::corrupt("a batch of " + std::to_string(data.size()) + " bytes is shorter than its header");
  decoder in(data);
  const auto magic = in.fixed<std::uint32_t>();
  const auto format = in.fixed<std::uint8_t>();
  if (magic != layout::batch_magic) return layout::corrupt("a batch does not start with its magic number");
  if (format < layout::batch_format || format > layout::range_format)
    return failure(error_kind::internal, "journal_format_unknown",
                   "a batch has format " + std::to_string(format) + ", this program reads formats " +
                       std::to_string(layout::batch_format) + " to " + std::to_string(layout::range_format) + " only");
  batch_reader reader;
  reader.knows_retention_ = format >= layout::retention_format;
  reader.control_ = format == layout::control_format;
  reader.data_ = data;
  reader.at_ = layout::header_size;
  reader.term_ = term_number{in.fixed<std::uint64_t>()};
  reader.index_ = log_index{in.fixed<std::uint64_t>()};
  reader.first_offset_ = event_offset{in.fixed<std::uint64_t>()};
  reader.written_at_ = timestamp{in.fixed<std::int64_t>()};
  reader.records_ = in.fixed<std::uint32_t>();
  reader.events_ = in.fixed<std::uint32_t>();
  const auto body_size = in.fixed<std::uint32_t>();
  if (in.fixed<std::uint64_t>() != hash64(data.substr(0, layout::header_hashed_size)))
    return layout::corrupt("the checksum of a batch's header does not match");
  if (in.rest.size() != body_size)
    return layout::corrupt("a batch has " + std::to_string(in.rest.size()) +
                           " bytes after its header, but the header specifies " + std::to_string(body_size));
  reader.range_ = {reader.index_, reader.written_at_};
  if (format != layout::range_format) return reader;
  const auto summary = in.rest.substr(0, layout::range_summary_size);
  reader.range_ = {log_index{in.fixed<std::uint64_t>()}, timestamp{in.fixed<std::int64_t>()}, in.fixed<std::uint64_t>(),
                   in.fixed<std::uint64_t>()};
  if (in.fixed<std::uint64_t>() != hash64(summary) || !in.ok || reader.range_.first >= reader.index_)
    return layout::corrupt("the summary of a range record is corrupt");
  reader.at_ = data.size() - in.rest.size();
  return reader;
}

result<control_view> batch_reader::control() const {
  if (!control_) return layout::corrupt("found a batch of records where a control batch was expected");
  decoder in(data_.substr(layout::header_size));
  control_view content{.kind = in.fixed<std::uint8_t>(), .body = {}};
  const auto checksum = in.fixed<std::uint64_t>();
  content.body = in.rest;
  if (!in.ok || records_ != 0 || events_ != 0)
    return layout::corrupt("a control batch is truncated or has a record count");
  if (layout::control_checksum(content) != checksum)
    return layout::corrupt("the checksum of a control batch does not match");
  return content;
}

result<bool> batch_reader::next(record_view& record, std::vector<event_view>& events) {
  if (control_) {
    BV_TRY(control());
    return false;
  }
  if (read_ == records_) {
    if (at_ != data_.size()) return layout::corrupt("a batch has trailing data after its last record");
    return false;
  }
  BV_ASSIGN(const auto body, layout::record_at(data_, at_, verifies_));
  if (!layout::take_record(body, events_, record, events))
    return layout::corrupt("the record at byte " + std::to_string(at_) + " has a malformed field");
  if (record.dropped && !is_range()) events.resize(record.event_count);
  at_ += layout::record_head_size + body.size();
  ++read_;
  return true;
}

result<void> verify_batch(bytes_view data) {
  BV_ASSIGN(const auto reader, batch_reader::open(data));
  if (reader.is_control()) {
    BV_TRY(reader.control());
    return {};
  }
  auto at = layout::header_size + (reader.is_range() ? layout::range_summary_size + sizeof(std::uint64_t) : 0);
  for (std::uint32_t i = 0; i < reader.record_count(); ++i) {
    BV_ASSIGN(const auto body, layout::record_at(data, at));
    at += layout::record_head_size + body.size();
  }
  if (at != data.size()) return layout::corrupt("a batch has trailing data after its last record");
  return {};
}

}  // namespace bv::storage
