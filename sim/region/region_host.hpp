#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "runtime/region/site.hpp"
#include "sim/region/region_history.hpp"
#include "sim/region/sim_folder.hpp"
#include "sim/world/region/node_region.hpp"
#include "sim/world/sim_node.hpp"

namespace bv::sim {

class region_pair;

/// Runs the production site on a simulated node, as the server does: it gives it a folder and links, and restarts the
/// node when its role changes. One thread.
class region_host final : public node_region {
 public:
  /// Registers itself with the node.
  region_host(sim_node& node, region_pair& regions);

  result<bool> prepare(const sagas::application& hosted) override;
  result<std::shared_ptr<void>> configure(runtime::node_options& options, caf::actor_system& system,
                                          storage::store& store) override;
  void attach(runtime::node& main) override { site().attach(main); }
  result<void> start(std::function<void(result<void>)> ready) override { return site().start(std::move(ready)); }
  void stop(std::function<void()> stopped) override { site().stop(std::move(stopped)); }
  void crash(unsynced in_flight) override;
  void settle_after_crash() override;

  runtime::gateway& entities() override { return site().entities(); }
  std::uint64_t on_request(operation& request) override;
  void on_view(operation& request) override;
  runtime::receipt_handler check_fence(runtime::receipt_handler respond) override;
  void operate(const region_fault& command) override;
  void start_second_copy(duration lasts) override;

  void on_written(storage::shard_id shard, bytes_view batch) override;
  bool on_committed(storage::shard_id shard, bytes_view batch, const std::vector<observed_record>& records) override;
  void after_turn() override;
  [[nodiscard]] const bytes& committed(storage::shard_id shard, storage::log_index index) const override;

  [[nodiscard]] bool is_follower() const override { return prepared_.role == runtime::region::role::follower; }
  [[nodiscard]] bool is_current() const override;
  [[nodiscard]] bool at_rest() const override;

  [[nodiscard]] sim_node& node() const { return node_; }
  [[nodiscard]] std::string_view region() const { return options_.region; }
  /// Only while the node is up.
  [[nodiscard]] runtime::region::site& site() const;
  [[nodiscard]] const sim_folder& folder() const { return folder_; }
  /// The last cut that it has served as a follower.
  [[nodiscard]] const region_history::cut& applied() const { return applied_; }
  /// Its role, and what it waits for.
  [[nodiscard]] std::string describe_state() const;
  /// Reports the first batch of each shard of a running follower that the latest history does not have.
  void check_log() const;

 private:
  struct process;

  void take_seat();
  void resume_observation();
  void restart(const std::string& reason);
  result<void> before_step(const runtime::durable_cell* cell);
  void start_later();
  void log(trace_kind kind, const std::string& text) const;

  sim_node& node_;
  region_pair& regions_;
  const runtime::region::site_options options_;
  runtime::random_source random_;
  node_disk local_disk_;
  sim_folder folder_;
  runtime::region::prepared_site prepared_;
  std::weak_ptr<process> process_;
  const runtime::durable_cell* cut_cell_ = nullptr;
  std::uint64_t observed_epoch_ = 0;  ///< the node's commits are observed from the cut of this epoch
  region_history::cut applied_;
  bool preparing_ = false, crashed_ = false, site_gone_ = false;
};

}  // namespace bv::sim
