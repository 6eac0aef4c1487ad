// A site is a node's part in a pair of regions. The server and the simulator assemble it in the same way:
//
//     prepared = prepare(options, folder, aggregates, ...)   no store is open; finishes a pending role change
//     open the main store                                    it catches up only if it is alone and no follower
//     take the cluster seat                                  prepared.seat, or as without regions; cluster_shards
//     site(options, prepared, host)
//     site.configure(node_options)                           last, after the application has registered
//     node(...); site.attach(node)                           protocols use site.entities()
//     site.start(...)                                        it also starts the node
//     ...                                                    host.restart() is called
//     site.stop(...); node.stop(...)                         then destroy the node, then the site, and begin again
//
// A role never changes while a node runs. The site stores what the next start must do, so a crash has the same effect
// as the restart that it asks for.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/node/node.hpp"
#include "runtime/region/control/site_folder.hpp"
#include "runtime/region/control/site_options.hpp"
#include "runtime/region/control/status.hpp"

namespace bv::runtime::region {

/// How a node starts.
struct prepared_site {
  region::role role = {};
  /// If set, it and `seat_id` replace the node's stored identity. Otherwise the node finds its cluster as it does without
  /// regions. For a follower, this is the local cluster.
  std::optional<found_cluster> seat;
  node_id seat_id;
  /// The shard count of that cluster: 1 for a follower, whose bootstrap must also say that it has no log.
  std::uint16_t cluster_shards = 0;
  // For the site:
  region::stored stored;
  /// It was a primary before this start, so the other region may have been promoted while it was down.
  bool resumes_as_primary = false;
  /// Set by the host for a primary with an empty log. Its main node does not start if a follower has data.
  bool begins_history = false;
};

/// Reads the stored role, and finishes a promotion, rejoin or reseed that is pending. Blocks, and may be repeated after
/// a crash at any point. `aggregates` are the node's. Errors: `region_mismatch` (the folder belongs to another region or
/// deployment), `region_state_corrupt`, and those of the folder.
result<prepared_site> prepare(const site_options& options, site_folder& folder,
                              const std::vector<std::shared_ptr<const aggregate_type>>& aggregates, const clock& time,
                              const note_handler& notes);

/// The role that prepare() would begin with, or why it would reject the folder. Changes nothing.
result<role> check_folder(const site_options& options, site_folder& folder);

/// Nothing if the folder has never been in a region. Errors: `region_state_corrupt`, and those of the cell.
result<std::optional<role>> stored_role(site_folder& folder);

/// What a site needs from the program that runs it. All of it must outlive the site.
struct site_host {
  caf::actor_system& system;  ///< the main node's
  const clock& time;
  site_folder& folder;
  storage::store& store;  ///< the main store
  interconnect& links;    ///< the region links, not started. The site starts and stops them
  note_handler notes;
  /// Asks the host to stop the site and the node, and to start again from prepare(). Called at most once, on an actor's
  /// thread, so it must not block or stop anything itself.
  std::function<void(const std::string& reason)> restart;
};

/// Threads: any, after attach().
class site {
 public:
  site(site_options options, prepared_site prepared, site_host host);
  /// After stop() or abandon() has finished, unless the site was never started.
  ~site();
  site(const site&) = delete;
  site& operator=(const site&) = delete;

  /// Adapts the main node's options to the role. On a follower, `options.cluster` is taken for the local cluster.
  /// Errors: those of site_folder::open_local().
  result<void> configure(node_options& options);
  /// `main` was made with those options, and is not started yet.
  void attach(node& main);
  /// Starts the region links, the local cluster and the main node, with `ready` as for node::start(). A node that resumes
  /// as a primary waits for may_resume_as_primary() first. Errors: those of interconnect::start(); stop() is still required.
  result<void> start(std::function<void(result<void>)> ready);

  /// The role that the node was started in. After a fence, status() reports `fenced` before the restart.
  [[nodiscard]] region::role role() const;
  /// The gateway for clients, after attach(): on a follower it forwards, rejects or decides locally.
  gateway& entities();
  /// The node that `[cluster]` describes, after attach(): the local one on a follower, and otherwise the main one.
  node& cluster_node();
  [[nodiscard]] region::status status() const;

  /// Checks the request and, unless it is a dry run, stores and starts the operation. Calls `done` once, on any thread,
  /// before the restart is requested. status() shows the progress. Errors: `region_wrong_role`, `region_busy`,
  /// `region_primary_alive`, `region_node_down`, `region_not_following`, `no_majority`, `stopping`. A rejoin reads the
  /// journal on the calling thread.
  void operate(const operation_request& request, std::function<void(result<operation_plan>)> done);

  /// Ends the links, the site's actors and the local node, and calls `stopped` on some thread. The gateway then rejects
  /// what it would have forwarded. The main node is stopped afterwards.
  void stop(std::function<void()> stopped);
  /// As stop(), and waits. Not for the simulator.
  void stop_and_wait();
  /// As node::abandon(), and may be called together with it. For the simulator.
  void abandon(std::function<void()> gone);

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::runtime::region
