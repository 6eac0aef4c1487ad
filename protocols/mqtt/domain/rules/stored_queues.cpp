#include "protocols/mqtt/domain/rules/stored_queues.hpp"

#include <algorithm>

#include "base/mutation.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"

namespace bv::mqtt {
namespace {

/// A larger message that several streams need is stored once.
constexpr std::size_t copied_message_bytes_max = 512;
/// What one fetch, or one step of removing messages, may read and write.
constexpr std::size_t step_bytes_max = std::size_t{2} << 20U;
constexpr std::ptrdiff_t ended_subscriptions_max = 1024;  ///< that one queue keeps messages of
/// A stream of spilled messages grows towards lower indexes.
constexpr std::uint64_t first_spill_index = std::uint64_t{1} << 40U;

/// When the timer removes a message; 0 for never. It is rounded up, so the timer commits at most once a second for this.
/// A message that was sent before stays, because its client may still know its packet identifier.
timestamp removal_time(const message_row& row) {
  constexpr duration resolution = std::chrono::seconds{1};
  const auto expiry = expiry_of(row.entry.message);
  if (expiry == timestamp{} || row.entry.delivery.packet_id != 0 || row.is_placeholder()) return {};
  return expiry + resolution - duration{expiry.ns} % resolution;
}

}  // namespace

void add_notice(broker::applied& event, broker::notice_kind kind, std::string_view name, std::uint64_t count) {
  constexpr std::size_t names_max = 16;
  auto& notices = event.notices;
  const auto found = std::ranges::find_if(notices, [&](const broker::notice& known) {
    return known.kind == kind && (known.name == name || notices.size() >= names_max);
  });
  auto& notice = found == notices.end() ? notices.emplace_back(broker::notice{kind, std::string(name)}) : *found;
  notice.count += static_cast<std::uint32_t>(count);
}

message_row stored_queues::read(const stream_row& stream, std::uint64_t index) {
  return row_from<message_row>(rows_.get(row_key::message(stream.number, index)));
}

broker::entry stored_queues::entry_of(message_row row) {
  auto& stored = row.entry.message;
  if (row.is_shared && !broker::decode(rows_.get(row_key::contents(stored.sequence)).value_or(""), stored.message))
    stored.message = {};
  return std::move(row.entry);
}

void stored_queues::count_bytes(stream_row& stream, std::uint64_t added, std::uint64_t removed) {
  stream.size_bytes += added - removed;
  totals_.queued_bytes += added - removed;
  if (!stream.quota.empty()) usage_[row_key::usage(stream.quota)].queued_bytes += added - removed;
}

void stored_queues::write(const bytes& stream_key, std::uint64_t index, const message_row& row) {
  auto& stream = streams_[stream_key];
  if (stream.number == 0) stream.number = ++totals_.last_stream;
  const auto key = row_key::message(stream.number, index);
  rows_.replace(key, std::nullopt, to_row(row));
  if (const auto at = removal_time(row); at != timestamp{}) rows_.add_due(at, key, stream_key);
  count_bytes(stream, row.size_bytes, 0);
}

void stored_queues::remove_first(stream_row& stream, const message_row& first) {
  rows_.replace(row_key::message(stream.number, stream.first), to_row(first), std::nullopt);
  stream.behind += first.readers;
  release(stream, stream.first++, first);
}

void stored_queues::release(stream_row& stream, std::uint64_t index, const message_row& row) {
  count_bytes(stream, 0, row.size_bytes);
  if (const auto at = removal_time(row); at != timestamp{})
    rows_.set(row_key::due(at, row_key::message(stream.number, index)), std::nullopt);
  if (!row.is_shared) return;
  const auto sequence = row.entry.message.sequence;
  const auto before = rows_.get(row_key::references(sequence));
  const auto count = row_from<std::uint64_t>(before);
  rows_.replace(row_key::references(sequence), before, count > 1 ? std::optional(to_row(count - 1)) : std::nullopt);
  if (count <= 1) rows_.set(row_key::contents(sequence), std::nullopt);
}

void stored_queues::count_reader(stream_row& stream, std::uint64_t position, bool added) {
  const auto change = [added](std::uint64_t& count) { added ? ++count : --count; };
  if (position < stream.first) return change(stream.behind);
  if (position >= stream.end) return change(stream.at_end);
  const auto key = row_key::message(stream.number, position);
  const auto before = rows_.get(key);
  auto row = row_from<message_row>(before);
  change(row.readers);
  rows_.replace(key, before, to_row(row));
}

void stored_queues::set_quota(stream_row& stream, const std::string& quota) {
  if (stream.size_bytes > 0 && !stream.quota.empty())
    usage_[row_key::usage(stream.quota)].queued_bytes -= stream.size_bytes;
  stream.quota = quota;
  if (stream.size_bytes > 0 && !quota.empty()) usage_[row_key::usage(quota)].queued_bytes += stream.size_bytes;
}

void stored_queues::change_route(std::string_view filter, bool added) {
  auto& count = streams_[row_key::filter_stream(filter)].subscriptions;
  if (added ? count++ == 0 : --count == 0) routes_.push_back({std::string(filter), !added});
  if (added && shapes_.add(filter)) shapes_changed_ = true;
}

void stored_queues::join(const bytes& queue, std::string_view filter, const std::string& quota) {
  auto& stream = streams_[row_key::filter_stream(filter)];
  queues_[queue].positions.emplace(filter, stream_position{stream.end});
  if (stream.quota != quota) set_quota(stream, stream.readers == 0 ? quota : "");
  ++stream.readers;
  ++stream.at_end;
  ++totals_.readers;
}

void stored_queues::remove_position(queue_row& queue, position_iterator position) {
  const auto key = row_key::filter_stream(position->first);
  auto& stream = streams_[key];
  count_reader(stream, position->second.next, false);
  if (!position->second.ended) {
    --stream.readers;
    --totals_.readers;
  }
  queue.positions.erase(position);
  trim(key);
}

void stored_queues::leave(const bytes& queue, std::string_view name, const broker::subscription& subscription) {
  auto& stored = queues_[queue];
  const auto has_ended = [](const auto& entry) { return entry.second.ended.has_value(); };
  const auto [first, last] = stored.positions.equal_range(subscription.filter);
  const auto found = std::find_if_not(first, last, has_ended);
  if (found == last) return;
  auto& stream = streams_[row_key::filter_stream(subscription.filter)];
  const auto count = found->second.count_in(stream);
  if (count == 0 || std::ranges::count_if(stored.positions, has_ended) >= ended_subscriptions_max) {
    if (count > 0) add_notice(event_, broker::notice_kind::queue_full, name, count);
    return remove_position(stored, found);
  }
  found->second.end = stream.end;
  found->second.ended = {.qos = subscription.qos,
                         .no_local = subscription.no_local,
                         .retain_as_published = subscription.retain_as_published,
                         .identifier = subscription.identifier};
  --stream.readers;
  --totals_.readers;
}

void stored_queues::close(const bytes& queue) {
  auto& stored = queues_[queue];
  while (!stored.positions.empty()) remove_position(stored, stored.positions.begin());
  if (stored.spill_stream == 0) return;
  const auto key = row_key::spill_stream(std::exchange(stored.spill_stream, 0));
  auto& stream = streams_[key];
  stream.readers = stream.behind = 0;
  trim(key);
}

void stored_queues::trim(const bytes& stream_key) {
  for (auto& stream = streams_[stream_key]; stream.first < stream.end && stream.behind == 0;) {
    if (rows_.work_bytes() > step_bytes_max) {
      if (!rows_.get(row_key::due(event_.at, stream_key))) rows_.add_due(event_.at, stream_key);
      return;
    }
    const auto first = read(stream, stream.first);
    if (first.readers > 0 && !mutated("mqtt-stream-trimmed-for-one-reader")) return;
    remove_first(stream, first);
  }
}

void stored_queues::expire(const bytes& stream_key, bytes_view message_key) {
  auto& stream = streams_[stream_key];
  const auto index = storage::decoder(message_key.substr(message_key.size() - sizeof(std::uint64_t))).key64();
  const auto row = read(stream, index);
  add_notice(event_, broker::notice_kind::expired, {});
  if (index == stream.first) return remove_first(stream, row);
  release(stream, index, row);
  const auto& expired = row.entry.message;
  const message_row placeholder{
      .readers = row.readers, .size_bytes = message_row::placeholder_bytes, .entry = {{.sequence = expired.sequence}}};
  rows_.replace(message_key, to_row(row), to_row(placeholder));
  count_bytes(stream, placeholder.size_bytes, 0);
}

std::optional<broker::notice_kind> stored_queues::lapse_of(const broker::sequenced& message) const {
  if (const auto expiry = expiry_of(message); expiry != timestamp{} && expiry <= event_.at)
    return broker::notice_kind::expired;
  if (event_.at - message.at > std::chrono::seconds{totals_.queue_age_seconds}) return broker::notice_kind::queue_age;
  return std::nullopt;
}

bool stored_queues::exceeds_quota(const stream_row& stream, std::size_t added_bytes) {
  return !stream.quota.empty() && usage_[row_key::usage(stream.quota)].queued_bytes + added_bytes > totals_.queue_bytes;
}

/// It removes a little more than a message can add, so a limit that was lowered takes effect gradually.
void stored_queues::enforce_limits(stream_row& stream, std::string_view filter) {
  constexpr std::size_t removals_max = 16;
  const auto added_bytes = read(stream, stream.end - 1).size_bytes;
  for (std::size_t count = 0, size = 0; stream.first < stream.end && (count < removals_max || size < added_bytes);
       ++count) {
    const auto first = read(stream, stream.first);
    if (first.is_placeholder()) {
      remove_first(stream, first);
      size += first.size_bytes;
      continue;
    }
    auto why = lapse_of(first.entry.message);
    const bool is_full = stream.size_bytes > totals_.queue_bytes || exceeds_quota(stream, 0);
    if (!why && is_full) why = broker::notice_kind::queue_full;
    if (!why) return;
    remove_first(stream, first);
    size += first.size_bytes;
    if (stream.behind > 0) add_notice(event_, *why, filter);
  }
}

void stored_queues::append(const broker::message& message, const message_origin& origin) {
  if (message.qos == 0 || totals_.readers == 0) return;
  std::vector<std::pair<std::string, stream_row*>> targets;
  shapes_.for_each_candidate(message.topic, [&](std::string_view filter) {
    if (auto& stream = streams_[row_key::filter_stream(filter)]; stream.readers > 0) {
      if (size_bytes(message) <= totals_.queue_bytes) return void(targets.emplace_back(filter, &stream));
      add_notice(event_, broker::notice_kind::queue_full, filter);  // it would only displace all others
    }
  });
  if (targets.empty()) return;
  message_row row{.size_bytes = size_bytes(message), .entry = {{message, origin.sequence, origin.at, origin.sender}}};
  row.is_shared = targets.size() > 1 && row.size_bytes > copied_message_bytes_max;
  if (row.is_shared) {
    rows_.replace(row_key::contents(origin.sequence), std::nullopt, broker::encode(message));
    rows_.replace(row_key::references(origin.sequence), std::nullopt, to_row(targets.size()));
    row.entry.message.message = {.lifetime_seconds = message.lifetime_seconds};
  }
  for (const auto& [filter, stream] : targets) {
    row.readers = std::exchange(stream->at_end, 0);
    write(row_key::filter_stream(filter), stream->end++, row);
  }
  for (const auto& [filter, stream] : targets) enforce_limits(*stream, filter);
}

/// A message that was sent before is never dropped, because its client may still know its packet identifier.
void stored_queues::prepend(const bytes& queue, std::string_view name, const std::string& quota,
                            const std::vector<broker::entry>& entries) {
  if (entries.empty()) return;
  auto& number = queues_[queue].spill_stream;
  const bool is_new = number == 0;
  if (is_new) number = ++totals_.last_stream;
  auto& stream = streams_[row_key::spill_stream(number)];
  if (is_new)
    stream = {.number = number,
              .first = first_spill_index,
              .end = first_spill_index,
              .readers = 1,
              .behind = 1,
              .quota = quota};
  for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) {
    const auto size = size_bytes(entry->message.message);
    auto why = lapse_of(entry->message);
    if (!why && (stream.size_bytes + size > totals_.queue_bytes || exceeds_quota(stream, size)))
      why = broker::notice_kind::queue_full;
    if (why && entry->delivery.packet_id == 0)
      add_notice(event_, *why, name);
    else
      write(row_key::spill_stream(number), --stream.first, {.size_bytes = size, .entry = *entry});
  }
}

struct stored_queues::stream_reader {
  position_iterator stored;
  stream_row* stream;
  stream_position position;  ///< as it moves
  message_row next;
};

void stored_queues::take(const bytes& queue, std::string_view name, broker::fetch& request, const chooser& choose) {
  auto& stored = queues_[queue];
  const auto work_before = rows_.work_bytes();
  const auto through = request.through == 0 ? UINT64_MAX : request.through;
  const auto has_room = [&] {
    return request.entries.size() < request.count && rows_.work_bytes() - work_before < step_bytes_max;
  };
  const auto add = [&](broker::entry entry) {
    if (entry.delivery.packet_id == 0) {
      if (entry.message.message.topic.empty()) return;
      if (const auto why = lapse_of(entry.message)) return add_notice(event_, *why, name);
    }
    request.entries.push_back(std::move(entry));
  };
  if (stored.spill_stream != 0) {
    auto& spilled = streams_[row_key::spill_stream(stored.spill_stream)];
    while (spilled.first < spilled.end && has_room()) {
      auto first = read(spilled, spilled.first);
      if (first.entry.delivery.packet_id == 0 && first.entry.message.sequence > through) return;
      remove_first(spilled, first);
      add(std::move(first.entry));
    }
    if (spilled.first < spilled.end) return;
  }

  // The streams are merged by sequence number. A message that several have is delivered once.
  std::vector<stream_reader> readers;
  std::multimap<std::uint64_t, std::size_t> by_sequence;
  const auto look_ahead = [&](std::size_t index) {
    auto& reader = readers[index];
    if (reader.position.count_in(*reader.stream) == 0) return;
    reader.position.next = reader.position.first_in(*reader.stream);
    reader.next = read(*reader.stream, reader.position.next);
    by_sequence.emplace(reader.next.entry.message.sequence, index);
  };
  for (auto position = stored.positions.begin(); position != stored.positions.end(); ++position) {
    readers.push_back({position, &streams_[row_key::filter_stream(position->first)], position->second, {}});
    look_ahead(readers.size() - 1);
  }
  // Looking ahead in many streams must not use up the step.
  for (bool is_first = request.entries.empty(); !by_sequence.empty() && (is_first || has_room()); is_first = false) {
    const auto sequence = by_sequence.begin()->first;
    if (sequence > through) break;
    auto entry = entry_of(std::move(readers[by_sequence.begin()->second].next));
    std::vector<source> sources;
    while (!by_sequence.empty() && by_sequence.begin()->first == sequence) {
      const auto index = by_sequence.extract(by_sequence.begin()).mapped();
      sources.emplace_back(readers[index].stored->first, &readers[index].position);
      ++readers[index].position.next;
      look_ahead(index);
    }
    if (choose(entry, sources)) add(std::move(entry));
  }
  request.exhausted = by_sequence.empty();
  if (request.exhausted) return close(queue);
  for (const auto& [position, stream, moved, next] : readers) {
    if (moved.ended && moved.count_in(*stream) == 0) {
      remove_position(stored, position);
    } else if (const auto before = std::exchange(position->second.next, moved.next); before != moved.next) {
      count_reader(*stream, before, false);
      count_reader(*stream, moved.next, true);
      trim(row_key::filter_stream(position->first));
    }
  }
}

std::vector<broker::route> stored_queues::flush() {
  streams_.flush();
  queues_.flush();
  if (std::exchange(shapes_changed_, false)) rows_.set(row_key::shapes, shapes_.encode());
  return std::exchange(routes_, {});
}

}  // namespace bv::mqtt
