#pragma once

#include <deque>
#include <map>
#include <optional>

#include "protocols/connector/delivery/event_source.hpp"
#include "protocols/connector/domain/contracts/connector.hpp"
#include "runtime/random.hpp"

namespace bv::connector {

namespace model = connectors::connector;

/// The entities of a lane that may await a retry. With so many nothing new is sent, because the receiver is probably down.
inline constexpr std::size_t retries_max = 100;

/// What lanes have noticed while reading. Their worker takes it from here.
struct read_findings {
  std::string loss = {};
  std::optional<error> trouble = {};
  bool retries_changed = false;      ///< events that awaited a retry are no longer selected, or were dropped
  bool skipped_held_events = false;  ///< message_page::skips_held_events
};

/// Where a lane starts, and where it ends if it is a replay.
struct lane_position {
  runtime::log_cursor cursor;
  std::optional<runtime::log_cursor> end = {};
  std::vector<model::retry> retries = {};
};

/// One pass through the log. It decides which message may be sent next, and how far the cursor may move.
class lane {
 public:
  /// `source` and `findings` must outlive it.
  lane(const event_source& source, lane_position position, sink_limits limits, read_findings& findings,
       event_source::filter accepts = {});

  /// Reads a few pages, if it has room for them.
  void read(timestamp now);
  /// Null if no retry is due. The message is in flight from now on, and valid until one of the calls below ends that.
  lane_message* next_retry(timestamp now);
  /// The same for a message that has never failed.
  lane_message* next_new();

  /// It was delivered, or has become a dead letter.
  void pass(lane_message& sent);
  /// Its entity waits for a retry, for `delay_min` or longer. False if that was the last attempt: it is then passed.
  bool fail(lane_message& sent, timestamp now, duration delay_min, runtime::random_source& random);
  /// It stays undelivered and is read again. Only for a message that has a page.
  void put_back(lane_message& sent);
  /// Forgets all messages, including those in flight. Reading restarts at the cursor.
  void rewind();
  /// Continues at another cursor. No message may be in flight.
  void seek(const runtime::log_cursor& cursor);
  /// Moves the end of a replay forward, in each shard where `end` is later. No message may be in flight.
  void extend(const runtime::log_cursor& end);
  /// Rewinds before the next read, once no new message is in flight.
  void rewind_later() { rewind_due_ = true; }

  /// Gives every waiting entity an attempt ahead of its schedule, which does not count if it fails.
  void hurry_all();
  /// The same for one of them, in turn.
  void hurry_one();

  [[nodiscard]] bool is_full() const { return held_.size() >= retries_max; }
  [[nodiscard]] bool has_ended() const;
  /// When it may have a message although no outcome has arrived and the log has not grown.
  [[nodiscard]] std::optional<timestamp> wakes_at(timestamp now) const;
  /// Every event up to here is settled, or among the retries. It has no epoch.
  [[nodiscard]] runtime::log_cursor cursor() const;
  /// The same, but it also passes the messages in flight.
  [[nodiscard]] runtime::log_cursor sent_cursor() const;
  [[nodiscard]] model::progress progress(std::uint64_t epoch) const;

 private:
  struct held_entity {
    model::retry stored;
    std::unique_ptr<message_page> page = {};  ///< some events from `stored.version` on, while they are being sent
    std::size_t next = 0;                     ///< in that page
    bool in_flight = false, hurried = false;
  };
  using held_map = std::map<std::string, held_entity, std::less<>>;

  /// Consecutive reads of a shard that were deferred.
  struct deferral {
    timestamp first, latest, reported;
  };

  [[nodiscard]] bool has_room() const;
  [[nodiscard]] runtime::log_cursor cursor_before(bool (*holds)(const lane_message&)) const;
  duration defer(storage::shard_id shard, timestamp now);
  void add_page(storage::shard_id shard, std::unique_ptr<message_page> page, std::uint64_t until);
  bool enqueue(lane_message& entry);
  void settle(lane_message& entry);
  void drop_pages();
  held_map::iterator hold(lane_message& failed);
  void refill(held_entity& entity, timestamp now);
  void pass_held(held_map::iterator entity);

  const event_source* source_;
  read_findings* findings_;
  event_source::filter accepts_;
  sink_limits limits_;
  runtime::log_cursor read_;
  std::optional<runtime::log_cursor> end_;
  std::uint16_t next_shard_ = 0;
  timestamp reads_at_;  ///< after trouble
  std::map<storage::shard_id, deferral> deferrals_;
  timestamp repeats_at_;   ///< for a read that is pending
  bool has_more_ = false;  ///< it stopped reading only to let others work
  bool was_full_ = false;  ///< the last read used up the room
  bool rewind_due_ = false;

  std::vector<std::deque<std::unique_ptr<message_page>>> pages_;  ///< by shard; each has an unsettled message
  std::deque<lane_message*> ready_;
  /// Unless the sink keeps order: each entity's unsettled messages, of which only the first is ready or in flight.
  std::map<std::string, std::deque<lane_message*>, std::less<>> by_entity_;
  std::size_t in_flight_ = 0, unsettled_bytes_ = 0, page_bytes_ = 0;  ///< of `pages_`
  held_map held_;
  std::string hurried_last_;
};

}  // namespace bv::connector
