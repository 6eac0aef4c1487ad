#pragma once

#include <atomic>
#include <memory>

#include "protocols/mqtt/domain/broker/callback_guard.hpp"
#include "protocols/mqtt/domain/broker/environment.hpp"

namespace bv::mqtt {

/// Reads a partition: its state, then the events since its checkpoint, which hold the queued messages, then each
/// new event. Server's thread only.
class log_follower {
 public:
  class listener {
   public:
    virtual ~listener() = default;
    virtual void on_state(broker::state state) = 0;
    /// An event that the state already includes.
    virtual void on_earlier_event(const broker::applied& event, std::uint64_t offset, std::size_t size_bytes) = 0;
    /// Once, after the last earlier event.
    virtual void on_loaded(std::uint64_t offset) = 0;
    virtual void on_event(broker::applied& event, std::uint64_t offset, std::size_t size_bytes) = 0;
    /// The main partition of another tenant has an event that no node's batch caused.
    virtual void on_other_tenant(std::string_view tenant) = 0;
    /// Nothing follows it.
    virtual void on_failure(const error& why) = 0;
  };

  /// `env` and `to` must outlive it.
  log_follower(const server_environment& env, entity_key entity, listener& to);

  /// Retries a load that has failed, or a read that needs another node.
  void tick();
  /// Reads a page now. Not from a call of the listener.
  void read();

  /// Of the entity, with the last event that was read.
  [[nodiscard]] std::uint64_t version() const { return version_; }
  [[nodiscard]] storage::event_offset offset() const { return offset_; }
  [[nodiscard]] storage::event_offset log_end() const { return env_.log.end(shard_); }

 private:
  enum class phase : std::uint8_t { idle, viewing, replaying, following, failed };

  void load();
  void take_view(const result<runtime::entity_view>& view, storage::event_offset end_before);
  result<bool> read_page();
  void finish_replay();

  const server_environment& env_;
  const entity_key entity_;
  const storage::shard_id shard_;
  const std::vector<runtime::event_interest> interests_;
  listener& to_;
  const callback_guard callbacks_;
  const std::shared_ptr<std::atomic<bool>> read_scheduled_ = std::make_shared<std::atomic<bool>>(false);
  std::shared_ptr<void> following_;
  phase phase_ = phase::idle;
  bool is_deferred_ = false;
  std::uint64_t version_ = 0;
  storage::event_offset offset_;
};

}  // namespace bv::mqtt
