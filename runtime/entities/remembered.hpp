#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <unordered_map>
#include <vector>

#include "base/bytes.hpp"
#include "base/hash.hpp"
#include "base/time.hpp"
#include "runtime/gateway.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

/// A command that an entity has answered.
struct remembered_command {
  hash128_value id;
  std::uint64_t body_hash = 0;
  timestamp at;
  storage::log_index index;  ///< the reply may leave once this is committed
  bytes reply;               ///< encoded answer, see encode_reply
  timestamp told{};          ///< when a refusal for now last left, in this life of the entity
  bool from_client = false;  ///< an idempotency key, and not the ID of a saga's or a reaction's command
};

/// The command ids of one entity with their first answers, bounded by count and age. Part of the entity's
/// state: it is rebuilt from snapshot and journal like the rest.
class remembered_commands {
 public:
  /// While the replies are larger in total, the oldest lose their event payloads. The rest of a reply is always kept.
  static constexpr std::size_t replies_size_bytes_max = std::size_t{2} << 20;

  /// Nothing if the id was never seen or is forgotten. Valid until the next call of remember().
  [[nodiscard]] const remembered_command* find(hash128_value id) const;

  /// Adds a command, in place of what was said to it before, if that
  /// was a refusal for now; then forgets the oldest beyond the bounds.
  void remember(remembered_command command, std::size_t count_max, duration age_max);

  /// A refusal for now leaves.
  void told(hash128_value id, timestamp now);
  /// When the last one left, in this life of the entity.
  [[nodiscard]] timestamp last_told() const { return last_told_; }

  /// Forgets those of before.
  void forget_before(timestamp moment);
  /// Forgets the idempotency keys of before. A saga may repeat a call after any time, so its IDs stay.
  void forget_client_keys_before(timestamp moment);

  [[nodiscard]] std::span<const remembered_command> oldest_first() const {
    return std::span(entries_).subspan(forgotten_);
  }

  /// The approximate heap memory, in constant time.
  [[nodiscard]] std::size_t size_bytes() const;

 private:
  /// Below this many a walk is quicker than a hash table, and an idle entity stays small.
  static constexpr std::size_t indexed_from = 16;

  void append(remembered_command command);
  void forget(const remembered_command& one);
  void forget_oldest();
  void drop_oldest_payloads();

  /// The first `forgotten_` are dead; they are removed in one go once they are the larger half.
  std::vector<remembered_command> entries_;
  std::size_t forgotten_ = 0;
  std::uint64_t removed_ = 0;  ///< entries removed from the front of `entries_` so far
  std::size_t replies_size_bytes_ = 0;
  std::uint64_t without_payloads_ = 0;  ///< the entries before this place, which counts as in `place_`, have none
  timestamp last_told_;
  /// By id the place in `entries_` plus `removed_`; null until there are `indexed_from`, as with most entities there never are.
  std::unique_ptr<std::unordered_map<hash128_value, std::uint64_t>> place_;
};

/// What an entry with that reply adds to a snapshot.
inline std::size_t remembered_size_bytes(bytes_view reply) { return 40 + reply.size(); }

/// What a caller is answered: a receipt, or the rejection.
bytes encode_reply(const result<receipt>& answer);
/// The receipt comes back marked as repeated, and so does a refusal, unless it was one for now.
result<receipt> decode_reply(bytes_view reply);

}  // namespace bv::runtime
