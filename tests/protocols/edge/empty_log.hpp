#pragma once

#include "runtime/log/event_log.hpp"

namespace bv::edge::test {

/// A log of which nothing is read: every shard ends at offset 7.
class empty_log final : public runtime::event_log {
 public:
  explicit empty_log(std::uint16_t shards) : shards_(shards) {}
  std::uint16_t shard_count() const override { return shards_; }
  result<runtime::event_page> read(storage::shard_id, storage::event_offset after, std::size_t,
                                   std::span<const runtime::event_interest>) override {
    return runtime::event_page{{}, after, true};
  }
  storage::event_offset end(storage::shard_id) const override { return storage::event_offset{7}; }
  result<std::vector<runtime::logged_event>> history(const entity_key&, std::uint64_t, std::size_t) override {
    return {};
  }
  std::shared_ptr<void> follow(growth_handler) override { return nullptr; }

 private:
  const std::uint16_t shards_;
};

}  // namespace bv::edge::test
