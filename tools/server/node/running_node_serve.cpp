// What the protocols of a node are given.
#include <bitvelocity/toolkit/blocks.hpp>
#include <string_view>
#include <utility>

#include "base/version.hpp"
#include "protocols/edge/door/limit_settings.hpp"
#include "protocols/edge/redaction/retraction_index.hpp"
#include "protocols/local/isolation.hpp"
#include "runtime/read_models/members_projection.hpp"
#include "sagas/engine/timeline/timeline.hpp"
#include "storage/archive/capture.hpp"
#include "tools/server/node/clock/clock_report.hpp"
#include "tools/server/node/cluster/cluster_report.hpp"
#include "tools/server/node/config/region_settings.hpp"
#include "tools/server/node/config/settings.hpp"
#include "tools/server/node/encryption/key_usage.hpp"
#include "tools/server/node/operations/backup_operation.hpp"
#include "tools/server/node/operations/check_operation.hpp"
#include "tools/server/node/operations/cluster_operations.hpp"
#include "tools/server/node/operations/flight_operation.hpp"
#include "tools/server/node/operations/read_models_operation.hpp"
#include "tools/server/node/operations/reencrypt_operation.hpp"
#include "tools/server/node/operations/region_operation.hpp"
#include "tools/server/node/operations/reload_operation.hpp"
#include "tools/server/node/redaction/run_secrecy.hpp"
#include "tools/server/node/region/region_health.hpp"
#include "tools/server/node/running_node_parts.hpp"
#include "tools/server/node/telemetry/integrity_metrics.hpp"
#include "tools/server/node/telemetry/metrics.hpp"

namespace bv::tools {
namespace {

std::vector<std::string> outbound_warning_codes(const program& hosted) {
  std::vector<std::string> codes;
  for (const auto* service : outbound_services_of(*hosted.protocols))
    std::ranges::copy(service->warning_codes, std::back_inserter(codes));
  return codes;
}

/// Requests are served before the sagas are attached, and the node is ready only afterwards.
bool holds_payments(const runtime::node& node, const sagas::application& hosted) {
  return node.ready() && hosted.holds_calls();
}

}  // namespace

std::vector<const schema::aggregate_contract*> running_node::parts::contracts() const {
  auto all = hosted.contracts();
  if (config.cluster.wanted()) all.push_back(&runtime::members::contract::reflection());
  return all;
}

std::vector<std::shared_ptr<const runtime::query_handler>> running_node::parts::queries() {
  std::vector<std::shared_ptr<const runtime::query_handler>> all;
  for (auto& query : hosted.queries([this](std::string_view name) { return node->projection_of(name); }))
    all.push_back(std::move(query));
  const auto& definitions = hosted.engine().known;
  sagas::call_catalog catalog{definitions, hosted.contracts(), {}};
  for (const auto& query : all) catalog.queries.push_back(&query->contract());
  all.push_back(sagas::make_timeline_query(node->inside(), node->events(), std::move(catalog)));
  if (whole.make_scenario_query)
    all.push_back(whole.make_scenario_query(store, node->events(), node->calls(), whole.domains, definitions));
  return all;
}

runtime::cluster_status running_node::parts::cluster_for_clients() const {
  auto seen = cluster_node().cluster();
  if (is_follower()) seen.shards.clear();  // the local cluster's one shard is not shard 0 of the log
  return seen;
}

result<void> running_node::parts::check_against_contracts(const node_config& chosen) const {
  auto checked =
      edge::check_operation_names(chosen.of<edge::rate_limits>(), {door->contracts().all(), door->queries(), {}});
  if (const auto given = chosen.given.find("[rates] operations"); !checked && given != chosen.given.end())
    checked.error().context = given->second.place;
  return checked;
}

result<void> running_node::parts::open_door() {
  edge::node_behind behind{.entities = region ? region->site().entities() : node->entities(),
                           .events = node->events(),
                           .aggregates = contracts(),
                           .queries = queries(),
                           .cluster = [this] { return cluster_for_clients(); },
                           .name = config.node.id,
                           .others = cluster_node().others(),
                           .inside = &node->inside(),
                           .read_models = &node->read_models(),
                           .ephemeral = &cluster_node().ephemeral()};
  auto with_events = behind.aggregates;
  std::ranges::copy(reserved.contracts(), std::back_inserter(with_events));
  BV_ASSIGN(stored_data, make_stored_data({behind.entities, store, *whole.domains, config.runtime, config.node.data_dir,
                                           node->events(), node->calls(), edge::contract_book(with_events), reserved}));
  behind.stored = stored_data.get();
  behind.replicas = node->calls();
  behind.recent_spans = &node->tracing();
  behind.find_view = [this](std::string_view name) { return node->projection_of(name); };
  behind.members = node->projection_of(runtime::members_projection::table_name);
  if (auto rows = node->projection_of(runtime::retractions_projection::table_name))
    behind.retractions = std::make_shared<edge::retraction_index>(std::move(rows), behind.events, behind.aggregates);
  behind.secrecy_of_run = make_run_secrecy_lookup(*whole.domains, hosted.engine().known);
  if (const auto relations = node->projection_of(blocks::view_name))
    behind.is_blocked = [relations](std::string_view tenant, std::string_view user, std::string_view other) {
      const auto row = table(*relations, tenant, user).find<blocks::relation>(blocks::relation_key(user, other));
      return row && row->has_value();
    };
  edge::door_options how{.guarded = {.operators = config.auth.operators,
                                     .in_flight_per_shard_max = config.runtime.in_flight_per_shard_max,
                                     .each = config.door}};
  if (config.node.placement_keys) how.guarded.placement = edge::placement_keys::generated;
  if (config.storage.format == 1) how.guarded.placement = edge::placement_keys::rejected;
  how.guarded.leader_of = [this](const entity_key& entity) { return node->leader_of(entity); };
  how.guarded.each.rejections = rejections;
  how.on_exception = [this](std::string_view why) {
    log.write(log_level::error, "door", "a read failed with an internal error", {{"why", std::string(why)}});
  };
  how.guarded.tracer = &node->tracing();
  BV_TRY(protocols->equip(behind, how));
  http_services.use_personal_keys(how.guarded.with.keys);
  door.emplace(std::move(behind), std::move(how));
  BV_TRY(check_against_contracts(config));
  std::string forgotten;
  const auto add = [&](const std::string& element) { forgotten.append(forgotten.empty() ? "" : ", ").append(element); };
  for (const auto* contract : door->contracts().all())
    for (const auto& element : contract->without_scope()) add(contract->name() + "." + element);
  for (const auto* query : door->queries())
    if (query->without_scope()) add(query->name());
  if (!forgotten.empty())
    log.write(log_level::info, "door",
              "some contract elements have no $Bv.scope and use a default scope derived from their name",
              {{"elements", forgotten}});
  return {};
}

edge::environment running_node::parts::surroundings() {
  edge::environment around;
  around.config = values_of(config);
  around.config.of<edge::shares>().rejections = rejections;
  encrypt_mail_files(config, cipher, around.config);
  around.data_dir = config.node.data_dir;
  around.version = BV_VERSION;
  around.tracer = tracer.get();
  around.ready = [this] { return ready->check(); };
  around.metrics = [this](edge::metrics_format format) { return metrics(format); };
  around.operations = [this] { return operations(); };
  around.usage_report = [this] { return disk_usage->recent_report(); };
  if (!config.cluster.seeds.empty())
    around.placement_report = [this] { return placement_text(placement_meter::survey(cluster_node())); };
  around.warnings = [this] { return warnings(); };
  around.staging_backup = [this](storage::backup_file_sink sink) {
    return backup(backup_target::anywhere, std::move(sink));
  };
  around.log_source = [this] {
    return log_source_of(store, cipher, config.node.data_dir, replicated_log_of(*node), time, [this] {
      return backup_region{config.of<region_settings>().name, region && region->is_primary()};
    });
  };
  for (const auto& client : outbound) around.page_values.merge(client->page_values());
  if (config.node.placement_keys) around.page_values["placementKeys"] = "generated";
  around.apps = app_choice_of(*whole.domains).on;
  // Reserved even in a program without the application, because stored data may belong to such principals.
  around.reserved_principal_prefixes = {"bv_device:"};
  around.is_passive = is_passive();
  if (region) around.region_report = [this] { return to_json(region->site().status()); };
  return around;
}

std::vector<std::string> running_node::parts::warnings() const {
  std::vector<std::string> codes;
  for (const auto& client : outbound) std::ranges::copy(client->warnings(), std::back_inserter(codes));
  if (const auto health = check_health(whole); !health) codes.push_back(health.error().code);
  if (cluster_apps.differs() || region_apps.differs()) codes.emplace_back(app_agreement::code);
  if (const auto* const members = cluster_node().members(); members && replicas_differ(config.cluster, *members->now()))
    codes.emplace_back("replicas_differ");
  if (const auto* const members = cluster_node().members();
      members && !is_follower() && copies_differ(config.cluster, *members->now()))
    codes.emplace_back("copies_differ");
  if (supervisor.is_skewed()) codes.emplace_back("clock_skewed");
  if (protocols) protocols->add_warnings(codes);
  if (node) add_integrity_warnings(integrity_of(*node, cluster_node()), codes);
  if (local::is_isolated()) codes.emplace_back("drill");
  if (region) add_region_warnings(region->site().status(), codes);
  if (region && holds_payments(*node, hosted)) codes.emplace_back("payments_held");
  return codes;
}

std::unique_ptr<admin::operation> running_node::parts::backup(backup_target target, storage::backup_file_sink sink) {
  std::optional<replicated_log> replicated;
  if (seat.links || is_follower()) replicated = replicated_log_of(*node);
  if (replicated) replicated->gather = {.cipher = cipher, .export_file = std::move(sink)};
  return make_backup_operation(store, config.node.data_dir, std::move(replicated), time, target,
                               {config.of<region_settings>().name, region && region->is_primary()});
}

std::vector<std::unique_ptr<admin::operation>> running_node::parts::operations() {
  std::vector<std::unique_ptr<admin::operation>> all;
  all.push_back(make_reload_operation(reload));
  all.push_back(make_flight_operation(*flight));
  all.push_back(make_clock_operation(supervisor, [this] { return cluster_node().cluster(); }));
  all.push_back(make_check_operation(*node, config.node.id));
  all.push_back(backup(backup_target::outside_data_dir));
  if (seat.links)
    for (auto& one : make_cluster_operations(cluster_node(), cluster_apps, cluster_config(), is_follower()))
      all.push_back(std::move(one));
  if (region) all.push_back(make_region_operation(region->site()));
  all.push_back(make_read_models_operation(node->read_models()));
  all.push_back(make_reencrypt_operation(config, cipher));
  all.push_back(make_doctor());
  all.push_back(make_usage_operation(*disk_usage));
  protocols->offer(all);
  return all;
}

std::string running_node::parts::metrics(edge::metrics_format format) {
  const auto seen = node->metrics();
  const auto cluster = cluster_node().cluster();
  const auto serves = ready->check();
  const auto add_others = [&](edge::metrics& page) {
    protocols->measure(page);
    rejections->measure(page);
    disk_usage->add_metrics(page);
    measure_placement(cluster, node->events(), seat.options.group.copying.get(), page);
    measure_clock(supervisor.status(), page);
    measure_integrity(integrity_of(*node, cluster_node()), page);
    if (region) measure_region(region->site().status(), holds_payments(*node, hosted), page);
  };
  return render_metrics({.runtime = seen,
                         .cluster = cluster,
                         .events = node->events(),
                         .commits = commits,
                         .sagas = hosted.engine(),
                         .protocols = add_others,
                         .not_ready_because = serves ? std::string() : serves.error().code,
                         .warnings = warnings(),
                         .dropped_log_lines = log.dropped_lines(),
                         .process = read_process(),
                         .background = measured->read(),
                         .schedules = &hosted.schedules(),
                         .event_counts = node->event_counts(),
                         .read_model_writes = store.tables->rows_written(),
                         .format = format,
                         .is_passive = is_passive(),
                         .outbound_warning_codes = outbound_warning_codes(whole)});
}

}  // namespace bv::tools
