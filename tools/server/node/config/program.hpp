#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "actors/app_catalog.hpp"
#include "protocols/edge/protocol.hpp"
#include "runtime/note.hpp"
#include "sagas/engine/domain.hpp"

namespace bv::storage {
class store;
}

namespace bv::runtime {
class event_log;
class shard_calls;
}  // namespace bv::runtime

namespace bv::tools {

struct node_config;

/// Whether a process that the domains depend on responds. A failure is a warning: the node stays ready. The first call
/// starts the checks. Does not block. Threads: any.
using health_check = std::function<result<void>()>;

/// What a domain_source has loaded.
struct loaded_domains {
  /// Implicit, because most sources have nothing to link.
  loaded_domains(std::vector<domain> loaded = {}) : domains(std::move(loaded)) {}

  std::vector<domain> domains;
  /// Called after all sources have loaded, to resolve references to the domains of later sources. It may change only
  /// the source's own elements of `all`. Null: there are no such references.
  std::function<result<void>(std::vector<domain>& all)> link;
  std::vector<health_check> health_checks;
};

/// Domains that are not compiled in: a table of the config says where they are.
struct domain_source {
  config::table settings;
  /// Called each time a node starts, before it opens its folder; what is made lives as long as that node. None if the
  /// table names none. `compiled`: what is there already. `notes`: the node's log, for any thread.
  std::function<result<loaded_domains>(const node_config& config, const std::vector<domain>& compiled,
                                       runtime::note_handler notes)>
      load;
  /// The files with code or contracts that the table names.
  std::function<std::vector<std::string>(const node_config& config)> files = {};
};

/// What a node hosts and speaks: the program that runs it says so.
struct program {
  domain_list domains;
  edge::protocol_list protocols;
  std::vector<domain_source> sources = {};
  std::vector<health_check> health_checks = {};     ///< of the loaded domains
  std::shared_ptr<const app_catalog> catalog = {};  ///< null: no applications can be chosen
  /// Makes the query that records a saga as a scenario. Null in a program without the simulator.
  std::unique_ptr<runtime::query_handler> (*make_scenario_query)(storage::store&, const runtime::event_log&,
                                                                 runtime::shard_calls*, domain_list,
                                                                 const sagas::definitions&) = nullptr;
};

/// `of` with the domains and protocols of these applications, in place of those that it has. Nothing leaves it
/// unchanged. Error `app_unknown`.
result<program> with_apps(program of, const std::optional<app_names>& chosen);

/// They live as long as `protocols`.
std::vector<const edge::outbound_service*> outbound_services_of(const std::vector<edge::protocol>& protocols);

/// The error of the first of its health checks that fails.
result<void> check_health(const program& hosted);

/// Error `aggregate_name_taken`, with the files of both: whoever asks for one of them would get the other.
result<void> check_aggregate_names(std::vector<const schema::aggregate_contract*> all);
/// As that; and error `name_taken` if two read models or sagas have one name, or a domain has that of an application's.
result<void> check_names(const std::vector<domain>& all);

/// Relative paths start at the working directory. Error `config_value` if a source's file also lies beside the config
/// file, because a check would then pass code that it has not read.
result<void> check_code_files_unambiguous(const program& of, const node_config& config, const std::string& config_file);

/// `of` with the applications and the domains of the config. Errors: those of its sources and of check_names().
result<program> with_loaded_domains(program of, const node_config& config, const runtime::note_handler& notes);

}  // namespace bv::tools
