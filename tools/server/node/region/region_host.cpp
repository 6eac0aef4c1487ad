#include "tools/server/node/region/region_host.hpp"

#include <algorithm>
#include <utility>

#include "protocols/basp/middleman.hpp"
#include "runtime/mirror/durable_cell.hpp"
#include "runtime/region/control/record.hpp"
#include "storage/backup/epoch.hpp"
#include "storage/backup/files.hpp"
#include "storage/backup/restore.hpp"
#include "tools/server/node/config/region_settings.hpp"
#include "tools/server/node/data_folder/identity.hpp"
#include "tools/server/node/region/region_folder.hpp"

namespace bv::tools {
namespace {

runtime::region::site_options site_options_of(const node_config& config) {
  using runtime::region::role;
  const auto& region = config.of<region_settings>();
  return {.deployment = region.deployment,
          .region = region.name,
          .number = region.number.value_or(0),
          .node = config.node.id,
          .starts_as = region.starts_as_primary.value_or(false) ? role::primary : role::follower,
          .shards = config.cluster.shards,
          .address = to_text(region.listen),
          .nodes = region.nodes,
          .url = region.url,
          .forwards_writes = region.forwards_writes,
          .handover_timeout = std::chrono::seconds{region.switch_timeout_s}};
}

/// Raft's own entries do not count, because a cluster member writes them even if it is stopped before it serves.
bool has_history(storage::journal& log, std::uint16_t shards) {
  for (storage::shard_id shard{0}; shard.value < shards; shard = shard.next())
    if (log.bounds(shard).last_offset.value > 0 || storage::epoch_of(storage::stored_term(log, shard)) != 0)
      return true;
  return false;
}

/// An identity of the same cluster stays, because it may be marked as a copy.
result<void> adopt_seat(const std::string& data_dir, runtime::node_id node, const runtime::found_cluster& seat) {
  BV_ASSIGN(const auto known, read_identity(data_dir));
  if (known && known->node == node && known->cluster && known->cluster->founded.cluster == seat.founded.cluster)
    return {};
  return write_identity(data_dir, {.node = node, .cluster = seat});
}

/// A follower's nodes form a cluster of their own, so a member of an existing cluster cannot become one.
result<void> check_first_role(const node_config& config, runtime::region::site_folder& folder) {
  BV_ASSIGN(const auto role, runtime::region::stored_role(folder));
  if (role || config.of<region_settings>().starts_as_primary == true) return {};
  const auto& name = config.of<region_settings>().name;
  const auto origin = config.node.data_dir + "/" + storage::primary_region_file;
  if (storage::read_small_file(origin, name.size()).value_or(bytes()) == name)
    return failure(error_kind::conflict, "region_mismatch",
                   "this data was restored from a backup that region " + name +
                       " made as the primary; set starts_as = \"primary\" on all its nodes. If the region has become "
                       "the follower since, delete " +
                       origin,
                   "[region] starts_as");
  BV_ASSIGN(const auto known, read_identity(config.node.data_dir));
  if (!known || !known->cluster) return {};
  return failure(
      error_kind::conflict, "region_mismatch",
      "this data directory belongs to a cluster, so it can only start as the primary. A follower starts empty "
      "or from a restored backup",
      "[region] starts_as");
}

/// `starts_as` can be corrected as long as the node is empty and still looking for its cluster.
result<void> correct_unused_role(const node_config& config, runtime::region::site_folder& folder) {
  auto& cell = folder.cell(runtime::region::state_cell);
  BV_ASSIGN(auto state, runtime::region::read_state(cell));
  const auto wanted = site_options_of(config).starts_as;
  if (!state || state->role == wanted || !state->record.empty() || state->handover.id != 0) return {};
  BV_ASSIGN(const auto known, read_identity(config.node.data_dir));
  if (!known || known->cluster) return {};
  BV_ASSIGN(auto store, folder.open_main());
  const bool is_used = has_history(*store.log, config.cluster.shards);
  BV_TRY(store.close());
  if (is_used) return {};
  BV_TRY(folder.cell(runtime::region::cut_cell).write({}));
  state->role = wanted;
  return runtime::region::write_state(cell, *state);
}

result<void> check_may_leave_region(const storage::store_options& on_disk, runtime::region::site_folder& folder) {
  BV_ASSIGN(const auto role, runtime::region::stored_role(folder));
  if (!role || *role == runtime::region::role::primary) return {};
  return failure(error_kind::conflict, "region_required",
                 "this data directory has the region role '" + std::string(runtime::region::name_of(*role)) +
                     "', but the config has no [region]. Restore that table; only a primary may leave its region",
                 on_disk.folder);
}

}  // namespace

result<std::unique_ptr<region_host>> region_host::prepare(const node_config& config,
                                                          const storage::store_options& on_disk,
                                                          const aggregate_types& aggregates, const runtime::clock& time,
                                                          runtime::note_handler notes) {
  BV_ASSIGN(auto folder, open_region_folder(on_disk));
  BV_TRY(check_first_role(config, *folder));
  BV_TRY(correct_unused_role(config, *folder));
  BV_ASSIGN(auto prepared, runtime::region::prepare(site_options_of(config), *folder, aggregates, time, notes));
  if (prepared.seat) BV_TRY(adopt_seat(config.node.data_dir, prepared.seat_id, *prepared.seat));
  return std::make_unique<region_host>(config, time, std::move(notes), std::move(folder), std::move(prepared));
}

region_host::region_host(const node_config& config, const runtime::clock& time, runtime::note_handler notes,
                         std::unique_ptr<runtime::region::site_folder> folder, runtime::region::prepared_site prepared)
    : config_(config),
      time_(time),
      notes_(std::move(notes)),
      folder_(std::move(folder)),
      role_(prepared.role),
      cluster_shards_(prepared.cluster_shards),
      prepared_(std::move(prepared)) {}

result<void> region_host::open(caf::actor_system& system, storage::store& store, cluster::link_options options,
                               bool copies_log, std::function<void(const std::string& reason)> restart) {
  prepared_.begins_history = is_primary() && !copies_log && !has_history(*store.log, config_.cluster.shards);
  const auto& region = config_.of<region_settings>();
  options.listen = to_text(region.bound());
  options.name = region.link_name(config_.node.id);
  options.insecure = region.insecure;
  options.link_timeout = std::chrono::milliseconds{region.link_timeout_ms};
  options.handshake_timeout = std::max(options.handshake_timeout, options.link_timeout);
  if (!region.insecure) options.certificates = region.certificates();
  auto& actors = link_actors_.emplace(1, [&](auto& config) { basp::load_middleman(config, options.ping_interval); });
  BV_ASSIGN(links_, cluster::links::open(actors.system(), options, notes_));
  site_ = std::make_unique<runtime::region::site>(site_options_of(config_), std::move(prepared_),
                                                  runtime::region::site_host{.system = system,
                                                                             .time = time_,
                                                                             .folder = *folder_,
                                                                             .store = store,
                                                                             .links = *links_,
                                                                             .notes = notes_,
                                                                             .restart = std::move(restart)});
  return {};
}

result<void> check_usable_without_region(const storage::store_options& on_disk) {
  if (!has_region_folder(on_disk.folder)) return {};
  BV_ASSIGN(const auto folder, open_region_folder(on_disk));
  return check_may_leave_region(on_disk, *folder);
}

result<runtime::region::role> check_region_folder(const node_config& config, const storage::store_options& on_disk) {
  const auto folder = view_region_folder(on_disk);
  if (!config.of<region_settings>().wanted()) {
    if (has_region_folder(on_disk.folder)) BV_TRY(check_may_leave_region(on_disk, *folder));
    return runtime::region::role::primary;
  }
  BV_TRY(check_first_role(config, *folder));
  return runtime::region::check_folder(site_options_of(config), *folder);
}

}  // namespace bv::tools
