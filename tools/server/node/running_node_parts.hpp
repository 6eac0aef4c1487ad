#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "protocols/edge/door/door.hpp"
#include "protocols/edge/shares/bulkhead.hpp"
#include "protocols/edge/worker_pool.hpp"
#include "protocols/services/http_services.hpp"
#include "protocols/tracing/settings.hpp"
#include "runtime/time/clock_supervisor.hpp"
#include "sagas/engine/application.hpp"
#include "sagas/engine/resilience/timer.hpp"
#include "storage/store.hpp"
#include "tools/server/node/apps/stored_entities.hpp"
#include "tools/server/node/cluster/cluster_start.hpp"
#include "tools/server/node/cluster/replica_setting.hpp"
#include "tools/server/node/data_folder/outbound_checks.hpp"
#include "tools/server/node/data_folder/run_marker.hpp"
#include "tools/server/node/data_folder/stored_contracts.hpp"
#include "tools/server/node/doctor/fact_collector.hpp"
#include "tools/server/node/operations/backup_operation.hpp"
#include "tools/server/node/operations/config_reload.hpp"
#include "tools/server/node/placement/placement_meter.hpp"
#include "tools/server/node/region/region_host.hpp"
#include "tools/server/node/running_node.hpp"
#include "tools/server/node/spoken.hpp"
#include "tools/server/node/telemetry/background_meter.hpp"
#include "tools/server/node/telemetry/commit_meter.hpp"
#include "tools/server/node/telemetry/readiness.hpp"
#include "tools/server/node/usage/usage_meter.hpp"

namespace bv::tools {

/// What the files of `running_node` share, in the order in which each needs those before it; destroyed from the end.
struct running_node::parts {
  static constexpr std::size_t saga_queries_waiting_max = 4096;

  parts(const node_config& chosen, program of, logger& to);

  const program whole;
  node_config config;  ///< its live settings change while it runs
  logger& log;
  const std::shared_ptr<edge::rejection_counts> rejections = std::make_shared<edge::rejection_counts>();
  config_reload reload{whole, config, log, [this](const node_config& read_again) { return take_up(read_again); }};
  reserved_names reserved{*whole.domains, config.node.data_dir};
  app_agreement cluster_apps, region_apps;  ///< a difference between regions is only a warning
  std::optional<run_marker> run;            ///< goes after the store
  runtime::system_clock time;
  runtime::clock_supervisor supervisor;
  const std::shared_ptr<runtime::flight_recorder> flight = std::make_shared<runtime::flight_recorder>(time);
  const std::shared_ptr<runtime::tracer> tracer = std::make_shared<runtime::tracer>(
      time, tracing::tracer_options_of(config.of<tracing::settings>(), fresh_number()));
  commit_meter commits{*flight};
  std::mutex lost_files_mutex;
  std::optional<error> lost_files;                     ///< of the log, while the node runs
  std::shared_ptr<const storage::file_cipher> cipher;  ///< the store's; null without encryption
  doctor::fact_collector doctor_facts;                 ///< outlives the links that poll it; stop() ends its thread
  placement_meter placement;                           ///< likewise
  storage::store store;
  runtime::scheduler actors;
  std::unique_ptr<sagas::timer> later;
  std::vector<std::unique_ptr<edge::outbound_client>> outbound;
  services::http_services http_services;
  sagas::application hosted;
  cluster_seat seat;  ///< empty if the node is alone
  replica_watch replicas;
  std::atomic<bool> wants_restart{false};
  std::atomic<bool> has_first_cut{false};  ///< of a follower
  std::unique_ptr<region_host> region;     ///< null without `[region]`
  std::unique_ptr<runtime::node> node;
  std::shared_ptr<void> attached_site;  ///< stops the site when it is released, which must precede the node's end
  std::shared_ptr<void> saga_queries;
  edge::worker_pool saga_query_thread{1, saga_queries_waiting_max};
  std::optional<background_meter> measured;
  std::optional<usage_meter> disk_usage;
  std::unique_ptr<edge::stored_data> stored_data;
  std::optional<edge::door> door;              ///< what all protocols ask in place of the node
  std::unique_ptr<sagas::timer> between_goes;  ///< at the sample data; goes before the node
  std::mutex waits_mutex;
  error waits_for{
      error_kind::unavailable, "recovering", "the node is starting", {}, 1000};  ///< before there is a server
  std::optional<readiness> ready;
  std::optional<spoken_protocols> protocols;  ///< last: they use all of it
  bool stopped = false;

  [[nodiscard]] bool is_follower() const { return region && region->is_follower(); }
  [[nodiscard]] bool is_passive() const { return region && !region->is_primary(); }
  /// The node that `[cluster]` describes: on a follower, that of its local cluster.
  [[nodiscard]] runtime::node& cluster_node() const { return region ? region->site().cluster_node() : *node; }
  /// A follower's local cluster always has whole copies.
  [[nodiscard]] cluster_settings cluster_config() const {
    auto settings = config.cluster;
    settings.partial = settings.partial && !is_follower();
    return settings;
  }
  [[nodiscard]] runtime::cluster_status cluster_for_clients() const;
  [[nodiscard]] result<void> health();

  result<void> prepare_region(storage::store_options& on_disk);
  result<void> open_region(const folder_history& history, std::function<void()> on_restart_wanted);
  result<folder_history> adopt_folder(const storage::store_options& on_disk);
  result<void> make_node();
  result<void> serve();
  void attach_sagas();
  [[nodiscard]] std::vector<const schema::aggregate_contract*> contracts() const;
  std::vector<std::shared_ptr<const runtime::query_handler>> queries();
  result<void> open_door();
  result<void> find_seat(folder_history history, const std::function<bool()>& cancelled);
  [[nodiscard]] edge::environment surroundings();
  std::unique_ptr<admin::operation> backup(backup_target target, storage::backup_file_sink sink = {});
  std::vector<std::unique_ptr<admin::operation>> operations();
  /// Error `config_value`, and then nothing has changed.
  result<void> take_up(const node_config& read_again);
  /// Checks what only a node with its contracts can. Error `config_value`.
  [[nodiscard]] result<void> check_against_contracts(const node_config& chosen) const;
  void recovered(result<void> outcome);
  void become_level();
  void expel(const error& why);
  void start_doctor(const node_config& started_with);
  std::unique_ptr<admin::operation> make_doctor();
  void make_readiness();
  std::string metrics(edge::metrics_format format);
  [[nodiscard]] std::vector<std::string> warnings() const;
};

}  // namespace bv::tools
