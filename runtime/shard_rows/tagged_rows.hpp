// A tagged table holds the rows of a per-shard read model under their usual keys. Each value ends with the number of the
// shard whose event wrote it, so a node can serve or remove the rows of some shards. See docs/adr/0065-per-shard-rows.md.
#pragma once

#include <cstdint>
#include <optional>

#include "runtime/log/projection.hpp"

namespace bv::runtime {

/// The runtime's own rows have no tag.
inline bool is_runtime_key(bytes_view key) { return key.starts_with('\0'); }

struct tagged_value {
  bytes_view value;
  std::uint16_t shard = 0;
};
tagged_value split_tag(bytes_view stored);

/// The shard of the entity that `key` names; nothing if it names none.
std::optional<std::uint16_t> shard_of_key(const per_shard_rows& layout, bytes_view key, std::size_t shard_count);
/// The same if all keys of the range name one entity.
std::optional<std::uint16_t> shard_of_range(const per_shard_rows& layout, bytes_view from, bytes_view until,
                                            std::size_t shard_count);

/// A tagged table as the handlers see it. Threads: the read model's actor.
class tagged_rows final : public projection_rows {
 public:
  tagged_rows(projection_rows& stored, const per_shard_rows& layout, std::size_t shard_count)
      : stored_(stored), layout_(layout), shard_count_(shard_count) {}

  /// Call it before each event. Before the first call, rows of all shards can be read, and none may be written.
  void begin(storage::shard_id shard);
  /// Error `row_of_other_shard` if the event has used such a row.
  [[nodiscard]] result<void> check() const;

  result<std::optional<bytes>> get(bytes_view key) const override;
  void put(bytes key, bytes value) override;
  void remove(bytes key) override;
  result<void> scan(bytes_view from, bytes_view until, bool reverse,
                    const std::function<bool(bytes_view, bytes_view)>& visit) const override;
  void insert(bytes_view key, bytes_view value) override;
  void put_decoded(bytes_view key, const std::shared_ptr<decoded_row>& row) override;
  [[nodiscard]] kept_row find_decoded(bytes_view key) const override;
  [[nodiscard]] bytes_view shard_suffix() const override { return suffix_; }

 private:
  void check_shard(bytes_view key, std::optional<std::uint16_t> owner) const;
  void check_write(bytes_view key) const;
  [[nodiscard]] bytes_view tag() const { return bytes_view(suffix_).substr(1); }

  projection_rows& stored_;
  const per_shard_rows& layout_;
  const std::size_t shard_count_;
  std::optional<std::uint16_t> shard_;
  bytes suffix_;
  mutable std::optional<error> fault_;
};

}  // namespace bv::runtime
