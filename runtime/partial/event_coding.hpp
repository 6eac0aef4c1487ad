// How events and interests are sent between nodes. A page is one string, so its receiver can refer to the events in
// place. Nothing of this is stored.
#pragma once

#include <span>
#include <vector>

#include "runtime/log/event_log.hpp"
#include "storage/coding.hpp"

namespace bv::runtime {

void put_event(bytes& out, const borrowed_event& event);
/// The events refer to `data`. Error: `malformed_message`.
result<std::vector<borrowed_event>> take_events(bytes_view data, storage::shard_id shard);

void put_interests(bytes& out, std::span<const event_interest> interests);
std::vector<event_interest> take_interests(storage::decoder& in);

error malformed_message();

/// The stamp of a held shard's event. 0 if there is none, or it cannot be read.
timestamp stamp_at(event_log& log, storage::shard_id shard, storage::event_offset offset);

/// The events that a feed carries.
struct feed_filter {
  std::uint64_t number = 0;
  bool has_all = false;
  std::vector<event_interest> interests = {};  ///< one per type; if empty, the feed has only positions
  event_kinds prompt = {};                     ///< these are sent without the usual delay

  void add(std::span<const event_interest> wanted);
  [[nodiscard]] bool includes(std::span<const event_interest> wanted) const;
  [[nodiscard]] bool passes(const borrowed_event& event) const {
    return has_all || (!interests.empty() && wanted(interests, event.type, event.ordinal));
  }

  [[nodiscard]] bytes encode() const;
  static result<feed_filter> decode(std::uint64_t number, bytes_view data);
};

}  // namespace bv::runtime
