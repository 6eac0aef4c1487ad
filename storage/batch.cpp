// The bytes of one batch. The header has a checksum of its own, so that a binary search over headers need not
// read bodies; each record has one, so that damage is named to the byte and a reader that wants one record
// pays for no other. Lengths are part of what a checksum covers: a flipped length moves the covered bytes
// and fails as surely as a flipped byte.
#include "storage/batch.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/assert.hpp"
#include "storage/coding.hpp"

namespace bv::storage {
namespace {

constexpr std::uint32_t batch_magic = 0x31425642;  // "BVB1"
constexpr std::uint8_t batch_format = 1;
constexpr std::uint8_t control_format = 2;
constexpr std::uint8_t retention_format = 3;
constexpr std::size_t header_hashed_size = 4 + 1 + 4 * 8 + 3 * 4;
constexpr std::size_t header_size = header_hashed_size + 8;
constexpr std::size_t record_head_size = 4 + 8;
constexpr std::size_t control_head_size = 1 + 8;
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

/// Records of one type that were dropped, one behind the other.
struct dropped_run {
  bytes type;
  std::uint64_t events = 0;
  log_index state_at;
};

void put_dropped(bytes& out, const dropped_run& run) {
  out.push_back(static_cast<char>(is_dropped));
  put_prefixed(out, run.type);
  put_varint(out, run.events);
  put_varint(out, run.state_at.value);
}

bool take_dropped(decoder& in, std::uint32_t events_max, record_view& record, std::vector<event_view>& events) {
  record.dropped = true;
  record.entity = in.prefixed();
  const auto count = in.varint();
  record.previous = log_index{in.varint()};
  if (!in.ok || !in.rest.empty() || count > events_max) return false;
  record.event_count = static_cast<std::uint32_t>(count);
  events.resize(count);
  return true;
}

/// `events_max`: what the batch says that it has.
[[gnu::flatten]] bool take_record(bytes_view body, std::uint32_t events_max, record_view& record,
                                  std::vector<event_view>& events) {
  decoder in(body);
  record = {};
  events.clear();
  const auto flags = in.fixed<std::uint8_t>();
  if (flags & is_dropped) return take_dropped(in, events_max, record, events);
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

std::uint64_t control_checksum(const control_view& content) {
  bytes covered(1, static_cast<char>(content.kind));
  return hash64(covered.append(content.body));
}

/// Puts size and checksum before the record that begins at `start` and goes to the end.
void seal_record(bytes& data, std::size_t start) {
  const bytes_view body = bytes_view(data).substr(start + record_head_size);
  const auto size = static_cast<std::uint32_t>(body.size());
  const auto checksum = hash64(body);
  std::memcpy(data.data() + start, &size, sizeof size);
  std::memcpy(data.data() + start + sizeof size, &checksum, sizeof checksum);
}

bytes_view type_in_key(bytes_view entity) {
  const auto first = entity.find('/');
  return entity.substr(first + 1, entity.find('/', first + 1) - first - 1);
}

/// The body of the record at `at`, its checksum verified.
result<bytes_view> record_at(bytes_view data, std::size_t at, bool verifies = true) {
  decoder in(data.substr(at));
  const auto size = in.fixed<std::uint32_t>();
  const auto checksum = in.fixed<std::uint64_t>();
  if (!in.ok || size > in.rest.size()) return corrupt("a record at byte " + std::to_string(at) + " is truncated");
  const auto body = in.rest.substr(0, size);
  if (verifies && hash64(body) != checksum)
    return corrupt("the checksum of the record at byte " + std::to_string(at) + " does not match");
  return body;
}

}  // namespace

batch_builder::batch_builder(log_index index, event_offset first_offset) : index_(index), first_offset_(first_offset) {}

void batch_builder::add(const record_view& record, std::span<const event_view> events) {
  // Most batches have one or two records, so growing field by field would be most of their cost.
  const auto start = size_bytes();
  const auto needed = start + record_head_size + record_size_max(record, events);
  if (needed > data_.capacity()) data_.reserve(std::max(needed, 2 * data_.capacity()));
  data_.resize(start + record_head_size);
  put_record(data_, record, events);
  BV_ASSERT(data_.size() - header_size <= body_size_max, "a batch is larger than its format allows");
  seal_record(data_, start);
  has_state_ = has_state_ || !record.state.empty();
  ++records_;
  events_ += static_cast<std::uint32_t>(events.size());
}

bool batch_builder::empty() const { return records_ == 0; }
std::size_t batch_builder::size_bytes() const { return std::max(data_.size(), header_size); }
std::uint32_t batch_builder::record_count() const { return records_; }
log_index batch_builder::index() const { return index_; }
event_offset batch_builder::first_offset() const { return first_offset_; }
event_offset batch_builder::next_offset() const { return event_offset{first_offset_.value + events_}; }

bytes batch_builder::finish(term_number term, timestamp written_at) && {
  const auto format = has_state_ ? retention_format : batch_format;
  data_.resize(size_bytes());
  write_header(data_, {format, term, index_, first_offset_, written_at, records_, events_, data_.size() - header_size});
  return std::move(data_);
}

bytes seal_control_batch(log_index index, event_offset first_offset, term_number term, const control_view& content) {
  BV_ASSERT(content.body.size() <= body_size_max - control_head_size, "a control batch is too large");
  bytes data(header_size, '\0');
  write_header(data, {control_format, term, index, first_offset, {}, 0, 0, control_head_size + content.body.size()});
  put_fixed(data, content.kind);
  put_fixed(data, control_checksum(content));
  return data.append(content.body);
}

result<batch_reader> batch_reader::open(bytes_view data) {
  if (data.size() < header_size)
    return corrupt("a batch of " + std::to_string(data.size()) + " bytes is shorter than its header");
  decoder in(data);
  const auto magic = in.fixed<std::uint32_t>();
  const auto format = in.fixed<std::uint8_t>();
  if (magic != batch_magic) return corrupt("a batch does not start with its magic number");
  if (format < batch_format || format > retention_format)
    return failure(error_kind::internal, "journal_format_unknown",
                   "a batch has format " + std::to_string(format) + ", this program reads formats " +
                       std::to_string(batch_format) + " to " + std::to_string(retention_format) + " only");
  batch_reader reader;
  reader.knows_retention_ = format == retention_format;
  reader.control_ = format == control_format;
  reader.data_ = data;
  reader.at_ = header_size;
  reader.term_ = term_number{in.fixed<std::uint64_t>()};
  reader.index_ = log_index{in.fixed<std::uint64_t>()};
  reader.first_offset_ = event_offset{in.fixed<std::uint64_t>()};
  reader.written_at_ = timestamp{in.fixed<std::int64_t>()};
  reader.records_ = in.fixed<std::uint32_t>();
  reader.events_ = in.fixed<std::uint32_t>();
  const auto body_size = in.fixed<std::uint32_t>();
  if (in.fixed<std::uint64_t>() != hash64(data.substr(0, header_hashed_size)))
    return corrupt("the checksum of a batch's header does not match");
  if (in.rest.size() != body_size)
    return corrupt("a batch has " + std::to_string(in.rest.size()) +
                   " bytes after its header, but the header specifies " + std::to_string(body_size));
  return reader;
}

result<control_view> batch_reader::control() const {
  if (!control_) return corrupt("found a batch of records where a control batch was expected");
  decoder in(data_.substr(header_size));
  control_view content{.kind = in.fixed<std::uint8_t>(), .body = {}};
  const auto checksum = in.fixed<std::uint64_t>();
  content.body = in.rest;
  if (!in.ok || records_ != 0 || events_ != 0) return corrupt("a control batch is truncated or has a record count");
  if (control_checksum(content) != checksum) return corrupt("the checksum of a control batch does not match");
  return content;
}

result<bool> batch_reader::next(record_view& record, std::vector<event_view>& events) {
  if (control_) {
    BV_TRY(control());
    return false;
  }
  if (read_ == records_) {
    if (at_ != data_.size()) return corrupt("a batch has trailing data after its last record");
    return false;
  }
  BV_ASSIGN(const auto body, record_at(data_, at_, verifies_));
  if (!take_record(body, events_, record, events))
    return corrupt("the record at byte " + std::to_string(at_) + " has a malformed field");
  at_ += record_head_size + body.size();
  ++read_;
  return true;
}

result<void> verify_batch(bytes_view data) {
  BV_ASSIGN(const auto reader, batch_reader::open(data));
  if (reader.is_control()) {
    BV_TRY(reader.control());
    return {};
  }
  auto at = header_size;
  for (std::uint32_t i = 0; i < reader.record_count(); ++i) {
    BV_ASSIGN(const auto body, record_at(data, at));
    at += record_head_size + body.size();
  }
  if (at != data.size()) return corrupt("a batch has trailing data after its last record");
  return {};
}

std::size_t leading_events(std::span<const event_view> events, std::span<const std::uint16_t> ordinals) {
  if (ordinals.empty()) return events.size();
  const auto other = std::ranges::find_if(
      events, [&](const event_view& event) { return std::ranges::find(ordinals, event.ordinal) == ordinals.end(); });
  return static_cast<std::size_t>(other - events.begin());
}

result<bytes> drop_records(bytes_view batch, const state_finder& state_of, std::span<const std::uint16_t> ordinals,
                           std::string_view label) {
  BV_ASSIGN(const auto head, batch_reader::open(batch));
  if (head.is_control()) return bytes(batch);
  bytes kept(header_size, '\0');
  std::uint32_t records = 0;
  dropped_run run;
  const auto add = [&](const auto& put) {
    const auto start = kept.size();
    kept.append(record_head_size, '\0');
    put();
    seal_record(kept, start);
    ++records;
  };
  const auto end_run = [&] {
    if (!run.type.empty()) add([&] { put_dropped(kept, run); });
    run = {};
  };
  record_view record;
  std::vector<event_view> events;
  bool changed = false;
  auto at = header_size;
  for (std::uint32_t i = 0; i < head.record_count(); ++i) {
    BV_ASSIGN(const auto body, record_at(batch, at));
    if (!take_record(body, head.event_count(), record, events))
      return corrupt("the record at byte " + std::to_string(at) + " has a malformed field");
    const auto expired = record.dropped ? events.size() : leading_events(events, ordinals);
    const bool stays = expired == 0 && !events.empty();
    const auto state = record.dropped ? record.previous : stays ? log_index{} : state_of(record);
    changed = changed || (!record.dropped && state.value != 0);
    const auto size = record_head_size + body.size();
    if (state.value == 0) {
      end_run();
      kept.append(batch.substr(at, size));
      ++records;
    } else {
      const auto type = record.dropped ? record.entity : label.empty() ? type_in_key(record.entity) : label;
      if (run.type != type) end_run();
      run.type = type;
      run.events += expired;
      run.state_at = std::max(run.state_at, state);
      if (expired < events.size()) {
        end_run();
        add([&] { put_record(kept, record, std::span(events).subspan(expired)); });
      }
    }
    at += size;
  }
  if (!changed) return bytes(batch);
  end_run();
  write_header(kept, {retention_format, head.term(), head.index(), head.first_offset(), head.written_at(), records,
                      head.event_count(), kept.size() - header_size});
  return kept;
}

}  // namespace bv::storage
