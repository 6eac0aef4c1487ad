#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "runtime/log/served_projection.hpp"
#include "runtime/shard_rows/fetched_rows.hpp"

namespace bv::runtime {

/// All rows of a per-shard read model: those of the ready shards from this node's tagged table, the others from their
/// replicas. The runner replaces it when the ready shards change. Threads: any.
class gathered_view final : public row_source {
 public:
  struct environment {
    std::string model;
    per_shard_rows layout;
    const projection_view& served;  ///< what serves this object
    const event_log& log;
    shard_calls* calls = nullptr;  ///< null if the node is alone
    const membership* members = nullptr;
  };

  /// If a ready shard of `previous` is no longer ready, its rows will be removed, so reads of `previous` fail from now on.
  gathered_view(environment env, std::shared_ptr<storage::table> table, std::vector<bool> ready,
                const gathered_view* previous);

  result<std::optional<bytes>> get(bytes_view key) const override;
  result<void> scan(bytes_view from, bytes_view until, bool reverse, std::size_t count_expected,
                    const row_visitor& visit) const override;
  void expect(bytes key) const override;
  [[nodiscard]] bool is_partial() const override { return !remote_.empty(); }
  [[nodiscard]] bool has_rows_of(const entity_key& entity) const override;

  /// By shard.
  [[nodiscard]] const std::vector<bool>& ready() const { return ready_; }
  /// Only the rows of `shards`, which must be ready.
  result<std::optional<bytes>> get_local(bytes_view key, const std::vector<bool>& shards) const;
  result<void> scan_local(bytes_view from, bytes_view until, bool reverse, const std::vector<bool>& shards,
                          const row_visitor& visit) const;

 private:
  class remote_scan;

  [[nodiscard]] result<void> check_valid() const;
  [[nodiscard]] row_request request() const;
  [[nodiscard]] fetched_rows& results_of(remote_row_scope& scope) const;
  /// Runs `read(fetched_rows&)`, and reports its error to the current scope.
  template <class Read>
  auto read_remote(const Read& read) const -> decltype(read(std::declval<fetched_rows&>()));
  result<std::optional<bytes>> get_anywhere(bytes_view key) const;
  result<void> scan_anywhere(bytes_view from, bytes_view until, bool reverse, std::size_t count_expected,
                             const row_visitor& visit) const;

  const environment env_;
  const std::shared_ptr<storage::table> table_;
  const std::vector<bool> ready_;
  shard_list remote_;
  std::shared_ptr<std::atomic<bool>> is_retired_;
};

}  // namespace bv::runtime
