#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "runtime/log/subscription.hpp"
#include "runtime/note.hpp"
#include "sagas/engine/definition.hpp"

namespace bv::sagas {

struct event_position {
  storage::shard_id shard;
  storage::event_offset offset;
};

/// "When this has happened here, that is to take effect there": events that are handed to another entity, each
/// exactly once and in the order of its shard's log, many with one command. A reaction is for events that are rare
/// and for commands that can be refused; a delivery is for what happens thousands of times a second and must arrive.
///
/// The receiver remembers, for each shard, the offset of the last event that took effect (`delivered_until`),
/// and passes over those up to there. That is all that it costs, however many senders there are: whatever
/// crashes, and whoever leads, nobody hands an event over before its receiver has answered for those before it.
struct delivery {
  std::string name;  ///< of the cursor: never change it
  std::vector<runtime::event_interest> of;
  /// To whom an event matters; nothing: nobody. Pure.
  std::function<result<std::optional<entity_key>>(const runtime::logged_event&)> receiver;
  /// One command for events of one shard, in their order. It must be accepted whatever the receiver's state is. Pure.
  std::function<result<bytes>(std::span<const runtime::logged_event>)> command;
  /// Optional, for `bv admin verify`: the receivers' aggregate type, and the last delivered event that one of its events
  /// records, if any. Pure.
  std::string receiver_type = {};
  std::function<result<std::optional<event_position>>(bytes_view event)> last_delivered = {};
  /// How long a shard collects events after a command before it sends the next one to the same receiver. This saves
  /// commands under load. It does not delay the first event after an idle period, nor the successor of a full command.
  duration pause = {};
};

std::shared_ptr<runtime::event_handler> make_delivery(delivery about, runtime::note_handler notes);

/// The saga definition of a delivery's dead letters. They are blocking (dead_letter.hpp), because a receiver ignores
/// an event that was overtaken. The contracts must outlive it.
definition dead_letters_of(const delivery& about, const std::vector<const schema::aggregate_contract*>& contracts);

/// Events that one command hands over, at most.
inline constexpr std::size_t delivered_at_once_max = 500;

}  // namespace bv::sagas
