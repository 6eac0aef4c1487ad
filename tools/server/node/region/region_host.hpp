#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocols/cluster/links.hpp"
#include "runtime/region/site.hpp"
#include "tools/server/node/config/config.hpp"

namespace bv::tools {

/// Gives a node's site (runtime/region/site.hpp) its directory and its links, for one run of the node in one role.
/// It must outlive the node.
class region_host {
 public:
  using aggregate_types = std::vector<std::shared_ptr<const runtime::aggregate_type>>;

  /// Finishes a pending role change, and stores the cluster identity that goes with it. The main store must be closed.
  /// `config` and `time` must outlive the result. Errors: `region_mismatch`, those of open_region_folder() and runtime::region::prepare().
  static result<std::unique_ptr<region_host>> prepare(const node_config& config, const storage::store_options& on_disk,
                                                      const aggregate_types& aggregates, const runtime::clock& time,
                                                      runtime::note_handler notes);
  region_host(const node_config& config, const runtime::clock& time, runtime::note_handler notes,
              std::unique_ptr<runtime::region::site_folder> folder, runtime::region::prepared_site prepared);

  [[nodiscard]] bool is_primary() const { return role_ == runtime::region::role::primary; }
  [[nodiscard]] bool is_follower() const { return role_ == runtime::region::role::follower; }
  [[nodiscard]] std::string_view role_name() const { return runtime::region::name_of(role_); }
  /// Of the cluster that `[cluster]` describes.
  [[nodiscard]] std::uint16_t cluster_shards() const { return cluster_shards_; }

  /// Listens on `[region] listen` and makes the site. It adds its own settings to `options`. `restart`: see
  /// runtime::region::site_host. `copies_log`: another node of its cluster brings the log. Errors: those of
  /// cluster::links::open().
  result<void> open(caf::actor_system& system, storage::store& store, cluster::link_options options, bool copies_log,
                    std::function<void(const std::string& reason)> restart);
  /// After open().
  [[nodiscard]] runtime::region::site& site() { return *site_; }

 private:
  const node_config& config_;
  const runtime::clock& time_;
  const runtime::note_handler notes_;
  const std::unique_ptr<runtime::region::site_folder> folder_;
  const runtime::region::role role_;
  const std::uint16_t cluster_shards_;
  runtime::region::prepared_site prepared_;  ///< until open()
  /// BASP allows one connection per pair of actor systems, and the cluster's links have the main system's.
  std::optional<runtime::scheduler> link_actors_;
  std::unique_ptr<cluster::links> links_;
  std::unique_ptr<runtime::region::site> site_;
};

/// For a node without `[region]`. Error `region_required` if its directory is that of a follower or a fenced node, which
/// would otherwise become a second primary.
result<void> check_usable_without_region(const storage::store_options& on_disk);

/// The node's role, or the error of region_host::prepare() or check_usable_without_region(). It changes nothing, and works
/// while a node is running.
result<runtime::region::role> check_region_folder(const node_config& config, const storage::store_options& on_disk);

}  // namespace bv::tools
