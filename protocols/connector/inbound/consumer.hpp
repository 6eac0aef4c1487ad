// Applies a broker's records as commands (docs/adr/0041-incoming-records.md). It has no socket, thread or clock.
//
//   add() ─► queued ─► sent ─► committed ─────────────────────────┬─► acknowledgeable ─► confirm() ─► forgotten
//               ▲        ├───► dead letter ─► dead_letter_stored() ┘   (with all before it)
//               └────────┘ temporary error
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "protocols/connector/inbound/record.hpp"
#include "protocols/connector/inbound/settings.hpp"

namespace bv::edge {
class guard;
}

namespace bv::connector {
class incoming_control;
}

namespace bv::connector::inbound {

struct consumer_options {
  std::string protocol;    ///< "kafka" or "amqp", for the audit log and the gateway's shares
  std::uint64_t seed = 0;  ///< must differ between nodes and starts
  /// Asks for a turn(). It is called on any thread, at most once between two turns and never after the consumer has
  /// been destroyed. It must not block or call the consumer.
  std::function<void()> wake = {};
  std::string messaging_system = {}, destination = {};  ///< for spans: "kafka", and the topic if there is only one

  std::size_t held_size_bytes_max = std::size_t{32} << 20;  ///< of records that are neither committed nor stored
  std::size_t body_size_bytes_max = std::size_t{1} << 20;   ///< a larger record is a dead letter
  std::uint32_t in_flight_max = 1024;                       ///< commands without a response
  std::uint32_t in_flight_per_entity_max = 512;
  duration first_retry_delay = std::chrono::milliseconds{50};
  duration retry_delay_max = std::chrono::seconds{5};
};

/// What the adapter has to do after a turn.
struct progress {
  /// Store each one durably, retrying for as long as it takes, and then call dead_letter_stored().
  std::vector<dead_letter> dead_letters;
  /// At most one for each partition: this record and all before it are finished. Acknowledge it, then call confirm().
  std::vector<position> acknowledgeable;
  /// When the next turn is due if `wake` is not called first.
  std::optional<timestamp> due;
};

/// Totals since the consumer was made.
struct counters {
  std::uint64_t received = 0;
  std::uint64_t applied = 0;
  std::uint64_t duplicates = 0;    ///< had been applied before
  std::uint64_t dead_letters = 0;  ///< that have been stored
  std::uint64_t retries = 0;
  std::uint64_t without_id = 0;  ///< received with neither an idempotency key nor a source ID
};

/// Threads: one at a time. It may be destroyed between any two calls; later responses are discarded.
class consumer {
 public:
  /// `entities` must outlive it. Errors, if the settings name a target that no record could reach: `unknown_type`,
  /// `unknown_command`, `scope_missing`, `forbidden`.
  static result<std::unique_ptr<consumer>> make(const edge::guard& entities, const settings& connector,
                                                consumer_options options);
  ~consumer();

  /// How many more records the adapter may fetch. 0 while the consumer is paused or holds too many bytes.
  [[nodiscard]] std::size_t room() const;
  /// Takes a record, also without room, and applies it in later turns. A record whose offset is not above the
  /// partition's previous one means that the broker has started over: the partition is revoked first.
  void add(record received);
  /// Processes responses and sends commands. Call it after any other change, when woken, and when it is due.
  progress turn(timestamp now);

  /// Both ignore positions that are unknown, as after revoke().
  void dead_letter_stored(position stored);
  /// The broker will not deliver this record or earlier ones of its partition again. Only this frees room.
  void confirm(position acknowledged);
  /// For a broker that takes acknowledgements of single records: forgets the finished records that are behind an
  /// unfinished one, and returns their offsets. The adapter must acknowledge each.
  std::vector<std::int64_t> take_finished(partition_id partition);

  /// Forgets a partition that is no longer assigned, or whose connection is lost. Commands that have been sent may
  /// still be committed; their redelivery is recognized.
  void revoke(partition_id partition);

  /// While paused, it has no room. Records that it already holds are still applied.
  void set_paused(bool paused);
  /// Records that are not acknowledgeable yet. To stop gracefully, stop fetching and take turns until there are none.
  [[nodiscard]] std::size_t unfinished() const;
  [[nodiscard]] std::size_t unfinished(partition_id partition) const;

  [[nodiscard]] const counters& totals() const;
  /// The temporary error that has blocked an entity for several attempts, until that entity makes progress.
  [[nodiscard]] std::optional<error> problem() const;
  /// Takes the pause from the connector's entity, and reports totals and problem to it. Call it before every fetch.
  void synchronize(incoming_control& control, const std::optional<error>& broker_problem);

 private:
  struct state;
  explicit consumer(std::unique_ptr<state> made);
  std::unique_ptr<state> state_;
};

}  // namespace bv::connector::inbound
