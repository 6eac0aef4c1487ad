#pragma once

#include <array>
#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "runtime/integrity/log_integrity.hpp"
#include "runtime/log/event_log.hpp"
#include "runtime/log/recent_batches.hpp"
#include "runtime/node/kinds_index.hpp"
#include "runtime/order/commit_order.hpp"
#include "runtime/order/stamp_tracker.hpp"
#include "runtime/partial/fed_log.hpp"
#include "runtime/partial/shard_calls.hpp"
#include "runtime/shards/shard.hpp"
#include "storage/backup/epoch.hpp"
#include "storage/batch.hpp"
#include "storage/store.hpp"

namespace bv::runtime {

struct growth_followers;

/// The event log of a node: the journal up to what its shards have committed, and the feeds of the shards that it does
/// not hold (feeds/committed_log_feeds.cpp). Threads: any.
class committed_log final : public event_log, public commit_listener, public storage::batch_memory, public fed_log {
 public:
  /// How far back history() follows one entity from a waypoint, or from its end where there is none; in batches.
  static constexpr std::size_t history_batches_max = 10'000;

  committed_log(storage::store& store, std::uint16_t shard_count, bool clustered = false);

  /// Reads fail while the node is quarantined. Before the first read.
  void watch(const log_integrity& integrity) { integrity_ = &integrity; }
  [[nodiscard]] bool is_quarantined() const { return integrity_ != nullptr && integrity_->is_quarantined(); }
  [[nodiscard]] const log_integrity& integrity() const { return *integrity_; }
  /// Calls the handlers of follow() for all shards.
  void wake_readers();

  /// In a cluster, before the shards start. `run_on_shard` runs an action on a shard's actor.
  using shard_runner = std::function<void(storage::shard_id, std::function<void()>)>;
  void connect(shard_calls& calls, std::uint64_t seed, const shard_runner& run_on_shard);

  stamp_tracker& stamps() { return stamps_; }
  /// Null in a cluster.
  commit_order* order() { return order_.get(); }

  std::uint16_t shard_count() const override { return static_cast<std::uint16_t>(shards_.size()); }
  result<event_page> read(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                          std::span<const event_interest> wanted) override;
  using event_log::read;
  result<event_page> read_kept(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                               std::span<const event_interest> wanted) override;
  result<borrowed_page> borrow(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                               std::span<const event_interest> wanted) override;
  result<borrowed_page> borrow_kept(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                                    std::span<const event_interest> wanted) override;
  storage::event_offset end(storage::shard_id shard) const override;
  std::uint64_t epoch() const override { return std::max(epochs_.current(), observed_epoch_.load()); }
  /// For a mirror, where any shard may get the first batch of an epoch. From one thread.
  void observe_epoch(std::uint64_t epoch) { observed_epoch_ = std::max(observed_epoch_.load(), epoch); }
  result<storage::event_offset> end_of_epoch(storage::shard_id shard, std::uint64_t epoch) override;
  bool holds(storage::shard_id shard) const override { return holdings_[shard].held; }
  bool led_here(storage::shard_id shard) const override {
    return shards_[shard.value]->led.load(std::memory_order_acquire);
  }
  result<std::vector<logged_event>> history(const entity_key& entity, std::uint64_t after_version,
                                            std::size_t count_max) override;
  std::shared_ptr<void> follow(growth_handler grown) override;
  storage::event_offset appended_end(storage::shard_id shard) const override;
  result<event_page> read_appended(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                                   std::span<const event_interest> wanted) override;
  std::shared_ptr<void> follow_appended(const growth_handler& grown) override;
  /// As far as its memory goes.
  shared_bytes find(storage::shard_id shard, storage::log_index index) const override {
    return shards_[shard.value]->recent.find(index);
  }

  /// Retention has dropped records up to there.
  void forget(storage::shard_id shard, storage::log_index through) { shards_[shard.value]->recent.forget(through); }

  /// Discards the events of a shard's feed, which may be those of an erased entity.
  void forget_feed(storage::shard_id shard);

  timestamp on_sealed(storage::shard_id shard, timestamp now) override { return stamps_.seal(shard, now); }
  void on_write_failed(storage::shard_id shard) override { stamps_.step_down(shard); }
  void on_committed(storage::shard_id shard, committed_batch batch) override;
  void on_begun(storage::shard_id shard, storage::event_offset end) override;
  void on_led(storage::shard_id shard, bool here) override;

  shard_holdings& holdings() override { return holdings_; }
  void release(storage::shard_id shard) override;
  bool try_hold(storage::shard_id shard, storage::log_index applied) override;
  void add_part(std::uint64_t epoch, frames::feed_part part) override;
  std::shared_ptr<const feed_filter> filter_of(storage::shard_id shard) const override;
  void maintain(storage::shard_id shard, std::uint64_t now_ms) override;
  timestamp end_stamp(storage::shard_id shard) const override;
  bool has_position(storage::shard_id shard) const override;

 private:
  struct fed_shard;

  /// Where readers stopped: they come back for what follows, and need no search then.
  struct resume_hint {
    storage::event_offset after;
    storage::log_index next;
  };
  static constexpr std::size_t hints_per_shard = 8;

  /// Of all shards together: some seconds of a busy node. Who leads a shard next reads its hot entities back from here.
  static constexpr std::size_t recent_size_bytes_max = std::size_t{64} << 20;

  /// Of all shards together, about 6 MiB: the newest events are parsed once for all readers.
  static constexpr std::size_t parsed_events_max = std::size_t{1} << 15;

  /// Of all shards together: 10 MiB.
  static constexpr std::size_t stretches_max = std::size_t{1} << 17;

  struct shard_end {
    explicit shard_end(std::size_t shard_count)
        : recent(recent_size_bytes_max / shard_count, parsed_events_max / shard_count),
          kinds(stretches_max / shard_count) {}
    std::atomic<std::uint64_t> committed{0};
    std::atomic<std::uint64_t> stored_end{0};  ///< of the local copy; differs only while the shard is not held
    timestamp stored_stamp;                    ///< likewise; only the shard's actor uses it
    std::shared_ptr<fed_shard> fed;            ///< in a cluster
    std::atomic<bool> led{false};
    recent_batches recent;
    kinds_index kinds;
    std::mutex hints_mutex;
    std::array<resume_hint, hints_per_shard> hints{};
    std::size_t next_hint = 0;
  };
  using followers = growth_followers;

  /// What a reader is after.
  struct selection {
    std::span<const event_interest> wanted;
    bool passes_dropped = false;
  };
  result<borrowed_page> borrow(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                               const selection& of);
  result<borrowed_page> borrow_held(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                                    const selection& of);
  result<borrowed_page> borrow_fed(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                                   const selection& of);
  result<std::vector<logged_event>> held_history(const entity_key& entity, std::uint64_t after_version,
                                                 std::size_t count_max);
  void store_position(storage::shard_id shard);
  result<void> append_from_memory(borrowed_page& page, storage::shard_id shard, std::vector<committed_batch> batches,
                                  const selection& of, const event_kinds& kinds);
  result<void> read_stored(borrowed_page& page, storage::shard_id shard, storage::log_index next,
                           std::size_t size_bytes_max, const selection& of);
  result<void> append_recent(borrowed_page& page, committed_batch& batch, storage::shard_id shard, const selection& of);
  result<void> append_batch(borrowed_page& page, storage::batch_reader reader, storage::shard_id shard,
                            const selection& of, event_kinds* held = nullptr);
  /// Those of the entity's events whose version is behind `after` and not behind `through`, found by following its
  /// records back from the batch `from`. Nothing if that one has lost them to retention.
  result<std::optional<std::vector<logged_event>>> walk_back(const entity_key& entity, storage::log_index from,
                                                             std::uint64_t after, std::uint64_t through);
  error gone(storage::shard_id shard, std::string_view type, storage::event_offset through);
  result<storage::log_index> locate(storage::shard_id shard, storage::event_offset after);
  void remember(storage::shard_id shard, resume_hint hint);

  storage::store& store_;
  const log_integrity* integrity_ = nullptr;
  storage::epoch_index epochs_;
  std::atomic<std::uint64_t> observed_epoch_{0};
  stamp_tracker stamps_;
  shard_holdings holdings_;
  shard_calls* calls_ = nullptr;
  std::vector<std::unique_ptr<shard_end>> shards_;
  std::shared_ptr<followers> followers_, append_followers_;
  std::unique_ptr<commit_order> order_;
};

}  // namespace bv::runtime
