#include "runtime/partial/event_coding.hpp"

#include <algorithm>

namespace bv::runtime {

error malformed_message() {
  return {error_kind::internal, "malformed_message", "another node has sent a message that cannot be read"};
}

timestamp stamp_at(event_log& log, storage::shard_id shard, storage::event_offset offset) {
  if (offset.value == 0) return {};
  const auto page = log.borrow_kept(shard, storage::event_offset{offset.value - 1}, 1, {});
  return page && !page->events.empty() && page->events.front().offset == offset ? page->events.front().stamp
                                                                                : timestamp{};
}

void put_event(bytes& out, const borrowed_event& event) {
  for (const auto number : {event.offset.value, event.version, std::uint64_t{event.ordinal}, event.epoch})
    storage::put_varint(out, number);
  storage::put_fixed(out, event.at.ns);
  storage::put_fixed(out, event.stamp.ns);
  for (const auto text : {event.entity, event.payload, event.principal, event.trace, event.correlation})
    storage::put_prefixed(out, text);
}

result<std::vector<borrowed_event>> take_events(bytes_view data, storage::shard_id shard) {
  std::vector<borrowed_event> events;
  for (storage::decoder in(data); !in.rest.empty();) {
    auto& event = events.emplace_back();
    event.shard = shard;
    event.offset = storage::event_offset{in.varint()};
    event.version = in.varint();
    event.ordinal = static_cast<std::uint16_t>(in.varint());
    event.epoch = in.varint();
    event.at = timestamp{in.fixed<std::int64_t>()};
    event.stamp = timestamp{in.fixed<std::int64_t>()};
    for (auto* const text : {&event.entity, &event.payload, &event.principal, &event.trace, &event.correlation})
      *text = in.prefixed();
    const auto first = event.entity.find('/'), second = event.entity.find('/', first + 1);
    if (!in.ok || second == std::string_view::npos) return failure(malformed_message());
    event.tenant = event.entity.substr(0, first);
    event.type = event.entity.substr(first + 1, second - first - 1);
  }
  return events;
}

void put_interests(bytes& out, std::span<const event_interest> interests) {
  storage::put_varint(out, interests.size());
  for (const auto& interest : interests) {
    storage::put_prefixed(out, interest.type);
    storage::put_varint(out, interest.ordinals.size());
    for (const auto ordinal : interest.ordinals) storage::put_varint(out, ordinal);
  }
}

std::vector<event_interest> take_interests(storage::decoder& in) {
  std::vector<event_interest> interests;
  for (auto count = in.varint(); count > 0 && in.ok; --count) {
    auto& interest = interests.emplace_back();
    interest.type = in.prefixed();
    for (auto ordinals = in.varint(); ordinals > 0 && in.ok; --ordinals)
      interest.ordinals.push_back(static_cast<std::uint16_t>(in.varint()));
  }
  return interests;
}

void feed_filter::add(std::span<const event_interest> wanted) {
  has_all = has_all || wanted.empty();
  for (const auto& interest : wanted) {
    const auto known = std::ranges::find(interests, interest.type, &event_interest::type);
    if (known == interests.end()) {
      interests.push_back(interest);
      continue;
    }
    if (interest.ordinals.empty()) known->ordinals.clear();
    for (const auto ordinal : interest.ordinals)
      if (!known->wants(interest.type, ordinal)) known->ordinals.push_back(ordinal);
  }
}

bool feed_filter::includes(std::span<const event_interest> wanted) const {
  if (has_all || wanted.empty()) return has_all;
  return std::ranges::all_of(wanted, [this](const event_interest& interest) {
    const auto known = std::ranges::find(interests, interest.type, &event_interest::type);
    if (known == interests.end()) return false;
    if (interest.ordinals.empty()) return known->ordinals.empty();
    return std::ranges::all_of(interest.ordinals, [&](auto ordinal) { return known->wants(interest.type, ordinal); });
  });
}

bytes feed_filter::encode() const {
  bytes data;
  storage::put_varint(data, has_all ? 1 : 0);
  put_interests(data, interests);
  storage::put_prefixed(data, prompt.to_bytes());
  return data;
}

result<feed_filter> feed_filter::decode(std::uint64_t number, bytes_view data) {
  storage::decoder in(data);
  feed_filter filter{.number = number, .has_all = in.varint() != 0};
  filter.interests = take_interests(in);
  filter.prompt = event_kinds::from_bytes(in.prefixed());
  if (!in.ok) return failure(malformed_message());
  return filter;
}

}  // namespace bv::runtime
