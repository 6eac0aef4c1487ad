#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>

#include "actors/runtime/random.hpp"
#include "protocols/webhook/courier/mailbag.hpp"

namespace bv::webhook {

/// Entities of a track that may wait for a retry. With so many nothing new is sent: the receiver is down, most likely.
inline constexpr std::size_t retries_max = 100;

/// What a track has met while it read; its courier takes it from there.
struct findings {
  std::string loss = {};
  std::optional<error> trouble = {};
  bool passed_over = false;  ///< events that waited for a retry are not to be sent after all
};

/// One way through the log: it says which letter may go next. Of an entity one is under way at a time, and the next only when
/// that has arrived or was given up.
class track {
 public:
  using filter = std::function<bool(const letter&)>;

  /// Goes on from `kept`, which has a cursor. `bag` and `found` outlive it. Error `bad_cursor`.
  static result<track> make(const mailbag& bag, const endpoint::progress& kept, findings& found, filter wanted = {});

  /// Reads a few pages, if it has room for them.
  void read_on(timestamp now);
  /// Null if none may go now. It is under way from here on, and stays where it is until pass() or fail() of its entity.
  const letter* next(timestamp now);
  void pass(const std::string& entity);
  /// Its letter waits for a retry, `at_least` so long. False if that was its last try: it is passed.
  bool fail(const std::string& entity, timestamp now, duration at_least, runtime::random_source& chance);

  /// Gives all that wait a try ahead of their schedule, which does not count if it fails.
  void hurry_all();
  /// The same for one of them, in turn.
  void hurry_one();

  [[nodiscard]] bool is_full() const { return held_.size() >= retries_max; }
  [[nodiscard]] bool has_ended() const;
  /// When it may have a letter although no answer has come and the log has not grown.
  [[nodiscard]] std::optional<timestamp> wakes_at(timestamp now) const;
  /// All up to here is settled, or among the retries.
  [[nodiscard]] runtime::log_cursor cursor() const;
  [[nodiscard]] endpoint::progress progress() const;

 private:
  struct held_entity {
    endpoint::retry kept;
    std::deque<letter> letters = {};  ///< some from `kept.version` on, while they are being sent
    bool under_way = false, hurried = false;
  };

  track(const mailbag& bag, findings& found, filter wanted) : bag_(&bag), found_(&found), wanted_(std::move(wanted)) {}

  std::vector<letter> unpack(bundle& read);
  void take(letter one);
  void close(const letter& one);
  const letter* next_held(timestamp now);
  void refill(held_entity& one, timestamp now);

  const mailbag* bag_;
  findings* found_;
  filter wanted_;
  runtime::log_cursor read_;
  std::optional<runtime::log_cursor> end_;
  std::uint16_t shard_ = 0;  ///< that is read next
  timestamp reads_at_;       ///< after trouble
  bool has_more_ = false;    ///< it has stopped only to let others work

  std::map<std::string, std::deque<letter>> fresh_;  ///< by entity: read, and never failed
  std::deque<std::string> ready_;                    ///< those of them with nothing under way
  std::vector<std::set<std::uint64_t>> open_;        ///< by shard: the offsets of their letters
  std::size_t open_bytes_ = 0;
  std::map<std::string, held_entity> held_;
  std::string hurried_last_;
};

}  // namespace bv::webhook
