#pragma once

#include <vector>

#include "runtime/log/event_log.hpp"

namespace bv::webhook::test {

/// A log that a test writes, with pages of a few events.
class paper_log final : public runtime::event_log {
 public:
  /// Gives it its offset.
  const runtime::logged_event& append(runtime::logged_event event) {
    auto& shard = shards_[event.shard.value];
    event.offset.value = shard.size() + 1;
    return shard.emplace_back(std::move(event));
  }
  /// Retention takes all that is older.
  timestamp kept_since;
  bool led = true;
  int page_events_max = 7;
  /// If set, the node holds no shard, and this is asked before each read.
  std::function<bool(storage::shard_id)> is_pending;
  /// The log continues from its present end in a new restore epoch.
  void restore(std::uint64_t epoch) {
    restored_at_ = ends_of(*this);
    epoch_ = epoch;
  }

  bool led_here(storage::shard_id) const override { return led; }
  bool holds(storage::shard_id) const override { return !is_pending; }
  std::uint64_t epoch() const override { return epoch_; }
  result<storage::event_offset> end_of_epoch(storage::shard_id shard, std::uint64_t epoch) override {
    return epoch < epoch_ ? restored_at_.offsets[shard.value] : end(shard);
  }

  std::uint16_t shard_count() const override { return static_cast<std::uint16_t>(shards_.size()); }
  storage::event_offset end(storage::shard_id shard) const override {
    return storage::event_offset{shards_[shard.value].size()};
  }
  std::shared_ptr<void> follow(growth_handler) override { return nullptr; }

  result<runtime::event_page> read(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                                   std::span<const runtime::event_interest> wanted) override {
    if (after < end(shard) && shards_[shard.value][after.value].at < kept_since) return dropped();
    return read_kept(shard, after, size_bytes_max, wanted);
  }

  result<runtime::event_page> read_kept(storage::shard_id shard, storage::event_offset after, std::size_t,
                                        std::span<const runtime::event_interest> wanted) override {
    if (is_pending && is_pending(shard)) return failure(error_kind::unavailable, "log_pending", "it is on its way");
    runtime::event_page page{.through = after};
    for (int count = 0; count < page_events_max && page.through < end(shard); ++count) {
      const auto& one = shards_[shard.value][page.through.value++];
      if (one.at >= kept_since && runtime::wanted(wanted, one.entity.type(), one.ordinal)) page.events.push_back(one);
    }
    page.at_end = page.through >= end(shard);
    return page;
  }

  result<std::vector<runtime::logged_event>> history(const entity_key& entity, std::uint64_t after_version,
                                                     std::size_t count_max) override {
    std::vector<runtime::logged_event> found;
    for (const auto& shard : shards_)
      for (const auto& one : shard)
        if (one.version > after_version && found.size() < count_max && one.entity == entity) found.push_back(one);
    if (!found.empty() && found.front().at < kept_since) return dropped();
    return found;
  }

 private:
  static tl::unexpected<error> dropped() { return failure(error_kind::not_found, "offset_dropped", "it is dropped"); }

  std::vector<std::vector<runtime::logged_event>> shards_{3};
  std::uint64_t epoch_ = 0;
  runtime::log_cursor restored_at_;
};

}  // namespace bv::webhook::test
