#pragma once

#include <exception>

#include "base/threads/memory_only_reads.hpp"
#include "base/threads/nonblocking.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/settings.hpp"

namespace bv::runtime {

/// Ends a decision on a thread that may not read the disk. `decide` is pure, so the shard can repeat it on a worker.
struct row_not_in_memory : std::exception {};

/// The facts of one decision, which notes whether it rests on a read model: that may trail what is true.
class noted_facts final : public facts {
 public:
  explicit noted_facts(const facts& known) : known_(known) {}

  std::optional<bytes> find(std::string_view projection, std::string_view key) const override {
    looked_up_ = looked_up_ || projection != settings_name;
    if (may_block()) return known_.find(projection, key);
    memory_only_reads reads;
    auto row = known_.find(projection, key);
    if (reads.has_missed()) throw row_not_in_memory();
    return row;
  }
  const projection_view* own_shard_rows(std::string_view projection, const entity_key& entity) const override {
    looked_up_ = true;
    return known_.own_shard_rows(projection, entity);
  }
  std::shared_ptr<const void> find_cached(std::string_view key) const override { return known_.find_cached(key); }
  void cache(std::string_view key, const std::shared_ptr<const void>& value) const override {
    known_.cache(key, value);
  }
  [[nodiscard]] bool looked_up() const { return looked_up_; }

 private:
  const facts& known_;
  mutable bool looked_up_ = false;
};

}  // namespace bv::runtime
