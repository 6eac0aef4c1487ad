#pragma once

#include "runtime/mirror/log_source.hpp"
#include "runtime/order/stamp_tracker.hpp"
#include "storage/derived_store.hpp"
#include "storage/journal.hpp"

namespace bv::runtime {

class event_log;
class shard_calls;
class shard_holdings;

/// The log_source of a node.
class node_source final : public log_source {
 public:
  using cut_closer = std::function<void(bool with_cursors, std::function<void(result<mirror_cut>)>)>;

  node_source(storage::journal& journal, const storage::batch_memory& memory, const event_log& events,
              const stamp_tracker& stamps, cut_closer close)
      : journal_(journal), memory_(memory), events_(events), stamps_(stamps), close_(std::move(close)) {}

  /// In a cluster, before the node starts.
  void connect(shard_calls& calls, const shard_holdings& holdings);
  /// Adds the committed control batches that directly follow the cut. A leader's closed time leaves them out, but a
  /// reader may have them from another node, and would then seem to be ahead of this log.
  void add_control_batches(log_cut& cut);
  /// In ascending order.
  [[nodiscard]] std::vector<storage::shard_id> shards_not_held() const;

  [[nodiscard]] std::uint16_t shard_count() const override { return static_cast<std::uint16_t>(committed().size()); }
  [[nodiscard]] std::vector<storage::log_index> committed() const override;
  void close_cut(bool with_cursors, std::function<void(result<mirror_cut>)> done) override {
    close_(with_cursors, std::move(done));
  }
  void closed_cut(std::function<void(result<log_cut>)> done) override;
  [[nodiscard]] bool holds(storage::shard_id shard) const override;
  void fetch(storage::shard_id shard, storage::log_index from, storage::log_index through, std::size_t size_bytes_max,
             std::function<void(result<std::vector<shared_bytes>>)> done) override;
  result<std::vector<shared_bytes>> read(storage::shard_id shard, storage::log_index from, storage::log_index through,
                                         std::size_t size_bytes_max) override;
  result<log_position> position_at(storage::shard_id shard, storage::log_index index) override;

 private:
  result<std::vector<shared_bytes>> read_local(storage::shard_id shard, storage::log_index from,
                                               storage::log_index through, std::size_t size_bytes_max);

  storage::journal& journal_;
  const storage::batch_memory& memory_;
  const event_log& events_;
  const stamp_tracker& stamps_;
  const cut_closer close_;
  shard_calls* calls_ = nullptr;              ///< null if the node is alone, and so holds every shard
  const shard_holdings* holdings_ = nullptr;  ///< likewise
};

}  // namespace bv::runtime
