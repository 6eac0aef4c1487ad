// One read model in a primary and in a follower region, which receive mergeable events as real nodes do. The follower
// applies its own events at once and again from the log. Imports keep only each entity's order, and may repeat.
#pragma once

#include <doctest/doctest.h>

#include <bitvelocity/memory_view.hpp>
#include <bitvelocity/stamp.hpp>
#include <cstdint>
#include <deque>
#include <functional>
#include <iterator>
#include <map>
#include <string>
#include <utility>

#include "runtime/random.hpp"

namespace bv::test {

class two_regions {
 public:
  two_regions(const domain_view& definition, std::uint64_t seed)
      : random(seed), primary(definition), follower(definition) {}

  /// Chooses the region of the next command, and returns its stamp. The follower's clock is behind.
  std::string next_command(bool is_mergeable) {
    in_follower_ = is_mergeable && random.below(2) == 0;
    now_ = now_ + std::chrono::seconds{1};
    return in_follower_ ? next_stamp("", now_ - follower_clock_offset, 1) : next_stamp("", now_, 0);
  }

  /// The read model on which the current command is decided.
  [[nodiscard]] const memory_view& here() const { return in_follower_ ? follower : primary; }

  /// Stores an event of the current command.
  template <class Contract>
  void store(const std::string& id, const typename Contract::event_type& event) {
    entry apply = [id, event](memory_view& model, std::uint64_t version) {
      REQUIRE(model.apply<Contract>({id, version, timestamp{}, event}));
    };
    if (!in_follower_) return append(std::move(apply));
    apply(follower, 0);
    outboxes_[Contract::reflection().name() + "/" + id].push_back(std::move(apply));
  }

  /// Imports and replicates some events.
  void exchange() {
    for (auto count = random.below(exchanged_max); count > 0 && !outboxes_.empty(); --count) import_one();
    for (auto count = random.below(2 * exchanged_max); count > 0 && !unreplicated_.empty(); --count) replicate_one();
  }

  void heal() {
    while (!outboxes_.empty()) import_one();
    while (!unreplicated_.empty()) replicate_one();
  }

  runtime::random_source random;
  memory_view primary, follower;

 private:
  using entry = std::function<void(memory_view&, std::uint64_t version)>;
  static constexpr duration follower_clock_offset = std::chrono::seconds{3};
  static constexpr std::uint64_t exchanged_max = 12;

  void append(entry apply) {
    apply(primary, 1);
    unreplicated_.push_back(std::move(apply));
  }

  void import_one() {
    const auto outbox = std::next(outboxes_.begin(), static_cast<std::ptrdiff_t>(random.below(outboxes_.size())));
    append(outbox->second.front());
    if (random.below(10) != 0) outbox->second.pop_front();
    if (outbox->second.empty()) outboxes_.erase(outbox);
  }

  void replicate_one() {
    unreplicated_.front()(follower, 1);
    unreplicated_.pop_front();
  }

  std::map<std::string, std::deque<entry>> outboxes_;  ///< by entity
  std::deque<entry> unreplicated_;
  timestamp now_ = timestamp{} + std::chrono::days{20'000};
  bool in_follower_ = false;
};

}  // namespace bv::test
