#pragma once

#include <functional>
#include <memory>

#include "protocols/cluster/links.hpp"
#include "runtime/node/node.hpp"
#include "tools/server/node/apps/app_agreement.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/node/telemetry/logging.hpp"

namespace bv::tools {

/// A node's way into its cluster.
struct cluster_seat {
  std::unique_ptr<cluster::links> links;  ///< not started; must outlive the node
  runtime::cluster_options options;
};

/// What the others have to know of a data folder.
struct folder_history {
  bool has_log = false;  ///< its logs are not empty; if it belongs to no cluster yet, it founds one with that history
  bytes meanings;        ///< what is stored means to this node: encoded schema::told::meanings
  app_agreement* apps = nullptr;  ///< null: the applications are not compared
  storage::restored_part part = {};
};

/// A node may wait for its cluster for as long as operators like.
struct while_waiting {
  std::function<bool()> cancelled;
  /// Hears, again and again, what it waits for: `waits_for_seeds`, `waits_to_be_let_in`.
  std::function<void(const error& what)> waits;
};

/// For folder_history::has_log.
bool has_stored_log(const storage::store& store, std::uint16_t shards);

/// What random numbers this node is known by are drawn from.
std::uint64_t fresh_number();

/// Prepares the node's actor system for take_seat(): loads CAF's middleman if the config asks for a cluster.
void configure_networking(const node_config& config, caf::actor_system_config& actors);

/// Changes nothing. Errors: `identity_corrupt`, `data_folder_copied`.
result<void> check_identity(const std::string& data_dir);

/// Finds out which node of which cluster the data folder is; the first time it founds the cluster together
/// with the other seeds, or is given its charter, and waits for that as long as it takes, unless it is
/// cancelled. The folder must be locked by the caller. Errors: as runtime::bootstrap's and links::open's;
/// `identity_corrupt`; `data_folder_copied`; `cancelled`.
result<cluster_seat> take_seat(caf::actor_system& actors, const node_config& config, const folder_history& history,
                               logger& log, const runtime::note_handler& notes, const while_waiting& meanwhile);

/// The others have proven `why` this node must not go on (runtime::cluster_options::on_expelled).
/// If its folder is a copy, take_seat() refuses it from now on: else it might be started again
/// just while the node that it was copied from is not there, and take its place.
void keep_from_starting(const std::string& data_dir, const error& why, logger& log);

}  // namespace bv::tools
