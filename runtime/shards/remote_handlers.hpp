#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "runtime/entities/remote_type.hpp"
#include "runtime/limits.hpp"
#include "runtime/note_limiter.hpp"

namespace bv::runtime {

/// What one shard knows of the handlers of its remote types: how much of its room for requests in flight each has taken,
/// and which are away. So one that hangs fills its own share and no more. Belongs to the shard's actor.
class remote_handlers {
 public:
  /// Of the shard's room one handler gets an eighth, and all together a half.
  static constexpr std::size_t one_gets_one_in = 8, all_get_one_in = 2;
  /// After a handler's failure: until timers try it again.
  static constexpr duration pause = std::chrono::seconds{1};

  remote_handlers(const limits& bounds, const note_handler& notes) : bounds_(bounds), notes_(notes) {}

  /// Passes over a type that is not remote. It must outlive this.
  void add(const std::string& name, const aggregate_type& type);
  /// Null if its rules are in this process.
  [[nodiscard]] const remote_type* of(const entity_key& who) const { return types_.empty() ? nullptr : find(who); }

  /// A place for one request, to be given back once. Error `handler_busy`.
  result<void> take(const remote_type& type);
  void give_back(const remote_type& type);

  /// Tells the operator of what is new. The context of a handler's failure is for him alone, and is taken out.
  void heard(const entity_key& about, result<remote_outcome>& said, timestamp now);
  /// It was away a moment ago.
  [[nodiscard]] bool pauses(const remote_type& type, timestamp now) const;

 private:
  struct standing {
    std::size_t taken = 0;
    bool away = false;
    timestamp away_at;
  };

  const remote_type* find(const entity_key& who) const;

  const limits& bounds_;
  const note_handler& notes_;
  note_limiter faults_{notes_};
  std::map<std::string, const remote_type*, std::less<>> types_;
  std::map<std::string, standing> handlers_;
  std::size_t taken_ = 0;
};

}  // namespace bv::runtime
