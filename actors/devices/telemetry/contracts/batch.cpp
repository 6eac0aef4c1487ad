#include "actors/devices/telemetry/contracts/batch.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/encoding.hpp>
#include <charconv>
#include <utility>

#include "actors/devices/telemetry/contracts/partition.hpp"
#include "actors/devices/telemetry/contracts/points.hpp"

namespace bv::telemetry {
namespace {

std::string_view take_until(std::string_view& rest, char separator) {
  const auto part = rest.substr(0, rest.find(separator));
  rest.remove_prefix(std::min(rest.size(), part.size() + 1));
  return part;
}

}  // namespace

unsigned partition_of(std::string_view device) { return static_cast<unsigned>(hash64(device) % partition_count); }

entity_key partition_key(std::string_view tenant, unsigned partition) {
  return entity_key::trusted(tenant, partition_type, std::to_string(partition));
}

void put_value(bytes& out, double value, const point_details& details) {
  if (details.any()) {
    const auto flags = (details.replaces ? replaces_flag : 0) | (details.is_offline ? offline_flag : 0) |
                       (details.exact.empty() ? 0 : exact_flag);
    storage::put_varint(out, (std::uint64_t{details.extra_ns} * 8 + flags) * 16 + details_code);
    if (!details.exact.empty()) storage::put_prefixed(out, details.exact);
  }
  for (unsigned scale = 0; scale < binary_scale; ++scale)
    if (const auto integer = to_integer(value, scale)) return storage::put_varint(out, zigzag(*integer) * 16 + scale);
  storage::put_varint(out, binary_scale);
  storage::put_fixed(out, value);
}

void chunk_writer::add(std::string_view device, std::string_view series, std::int64_t at_ms, double value,
                       const point_details& details) {
  if (names_.empty()) base_ms_ = at_ms;
  if (section_.empty() || device != device_) {
    end_section();
    device_ = device;
    previous_ms_ = base_ms_;
  }
  storage::put_varint(section_, index_of(series));
  storage::put_varint(section_, zigzag(at_ms - std::exchange(previous_ms_, at_ms)));
  put_value(section_, value, details);
  has_details_ = has_details_ || details.any();
}

std::size_t chunk_writer::index_of(std::string_view series) {
  constexpr std::size_t searched_max = 16;
  // Devices mostly repeat the same names in the same order.
  auto index = next_index_ < names_.size() ? next_index_ : 0;
  if (index == names_.size() || names_[index] != series) {
    if (names_.size() <= searched_max) {
      index = static_cast<std::size_t>(std::ranges::find(names_, series) - names_.begin());
    } else {
      while (indexes_.size() < names_.size()) indexes_.emplace(names_[indexes_.size()], indexes_.size());
      const auto found = indexes_.find(std::string(series));
      index = found == indexes_.end() ? names_.size() : found->second;
    }
    if (index == names_.size()) names_size_bytes_ += names_.emplace_back(series).size() + 1;
  }
  next_index_ = index + 1;
  return index;
}

void chunk_writer::end_section() {
  if (section_.empty()) return;
  storage::put_prefixed(sections_, device_);
  storage::put_prefixed(sections_, section_);
  section_.clear();
}

bytes chunk_writer::finish() {
  bytes names, chunk;
  if (names_.empty()) return chunk;
  end_section();
  for (const auto& name : names_) storage::put_prefixed(names, name);
  storage::put_prefixed(chunk, names);
  storage::put_varint(chunk, static_cast<std::uint64_t>(base_ms_));
  storage::put_prefixed(chunk, sections_);
  *this = {};
  return chunk;
}

bool batch_reader::next_section() {
  while (ok_ && sections_.rest.empty()) {
    if (chunks_.rest.empty()) return false;
    names_.clear();
    unread_names_ = chunks_.prefixed();
    base_ms_ = static_cast<std::int64_t>(chunks_.varint());
    sections_ = storage::decoder(chunks_.prefixed());
    ok_ = chunks_.ok;
  }
  device_ = sections_.prefixed();
  points_ = storage::decoder(sections_.prefixed());
  previous_ms_ = base_ms_;
  return ok_ = ok_ && sections_.ok;
}

void batch_reader::read_names() {
  storage::decoder in(std::exchange(unread_names_, {}));
  while (in.ok && !in.rest.empty()) names_.push_back(in.prefixed());
  ok_ = ok_ && in.ok;
}

std::size_t batch_reader::name_count() {
  read_names();
  return names_.size();
}

bool admission::admits(std::string_view device, std::string_view series) const {
  const auto found = limited.find(device);
  return found == limited.end() || found->second.contains(series);
}

std::string admission::text() const {
  auto all = std::to_string(oldest_ms);
  for (std::size_t previous = 0; const auto position : conflicts)
    (all += ' ') += std::to_string(position - std::exchange(previous, position));
  for (const auto& [device, names] : limited) {
    (all += '\n') += device;
    for (const auto& name : names) (all += '\t') += name;
  }
  return all;
}

admission admission::parse(std::string_view text) {
  admission parsed;
  auto numbers = take_until(text, '\n');
  const auto take_number = [&](auto& number) {
    const auto digits = take_until(numbers, ' ');
    std::from_chars(digits.data(), digits.data() + digits.size(), number);
  };
  take_number(parsed.oldest_ms);
  for (std::size_t position = 0, distance = 0; !numbers.empty(); parsed.conflicts.push_back(position += distance))
    take_number(distance);
  while (!text.empty()) {
    auto line = take_until(text, '\n');
    auto& names = parsed.limited[std::string(take_until(line, '\t'))];
    while (!line.empty()) names.emplace(take_until(line, '\t'));
  }
  return parsed;
}

runtime::event_interest batch_interest() {
  return {std::string(partition_type), {static_cast<std::uint16_t>(partition::event(partition::appended{}).index())}};
}

result<void> for_each_point(const runtime::logged_event& event,
                            const std::function<bool(std::string_view)>& wants_device, const point_visitor& visit) {
  partition::event decoded;
  BV_TRY(partition::contract::decode(event.payload, decoded));
  const auto* const appended = std::get_if<partition::appended>(&decoded);
  if (!appended) return {};
  batch_reader in(appended->batch);
  while (in.next_section())
    if (!wants_device || wants_device(in.device()))
      for (batch_point point; in.next(point);) visit(in.device(), point);
  if (!in.ok()) return failure(error_kind::internal, "batch_invalid", "a stored batch of points cannot be decoded");
  return {};
}

}  // namespace bv::telemetry
