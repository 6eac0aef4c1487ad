// How a node comes up: its folder, its seat in the cluster, its actors, the ways in; and what follows once it serves.
#include <algorithm>
#include <thread>
#include <utility>

#include "protocols/edge/ids.hpp"
#include "protocols/services/settings.hpp"
#include "runtime/order/stamp_bound.hpp"
#include "sagas/engine/http/callback.hpp"
#include "storage/holdings/held_shards.hpp"
#include "storage/rocks/files/directory_check.hpp"
#include "storage/usage/store_sizes.hpp"
#include "tools/server/node/apps/app_advice.hpp"
#include "tools/server/node/apps/app_switch.hpp"
#include "tools/server/node/clock/jump_file.hpp"
#include "tools/server/node/config/region_settings.hpp"
#include "tools/server/node/config/settings.hpp"
#include "tools/server/node/data_folder/contract_rollback.hpp"
#include "tools/server/node/data_folder/exposure.hpp"
#include "tools/server/node/data_folder/opening.hpp"
#include "tools/server/node/data_folder/outbound_checks.hpp"
#include "tools/server/node/data_folder/sample_data.hpp"
#include "tools/server/node/encryption/key_usage.hpp"
#include "tools/server/node/operations/backup_operation.hpp"
#include "tools/server/node/region/region_health.hpp"
#include "tools/server/node/running_node_parts.hpp"

namespace bv::tools {
namespace {

log_level level_of(runtime::note_level level) {
  switch (level) {
    case runtime::note_level::info: return log_level::info;
    case runtime::note_level::warning: return log_level::warning;
    case runtime::note_level::error: return log_level::error;
  }
  return log_level::error;
}

runtime::note_handler notes_to(logger& log, std::string component) {
  return [&log, component = std::move(component)](const runtime::note& note) {
    const log_context context{note.trace, note.correlation};
    if (note.entity.empty())
      log.write(level_of(note.level), component, note.message, {}, context);
    else
      log.write(level_of(note.level), component, note.message, {{"entity", std::string(note.entity)}}, context);
  };
}

/// The runtime warns of each due timer of an unknown type. Those of an application wait until it is on again.
runtime::note_handler without_apps_that_are_off(runtime::note_handler notes, const std::vector<domain>& hosted) {
  return [notes = std::move(notes), &hosted](const runtime::note& note) {
    const auto entity = entity_key::parse(note.entity);
    if (note.level != runtime::note_level::warning || !entity || find_domain_of(hosted, entity->type()) ||
        !find_domain_of(app_choice_of(hosted).off, entity->type()))
      notes(note);
  };
}

using outbound_clients = std::vector<std::unique_ptr<edge::outbound_client>>;

outbound_clients make_outbound_clients(const node_config& config, const program& hosted, const runtime::clock& time,
                                       sagas::timer& later, logger& log) {
  const auto write = [&log](runtime::note_level level, std::string_view component, std::string_view message,
                            log_fields fields) { log.write(level_of(level), component, message, fields); };
  outbound_clients clients;
  for (const auto* service : outbound_services_of(*hosted.protocols))
    clients.push_back(service->make(outbound_host_of(config, hosted), time, later, write));
  return clients;
}

std::vector<std::shared_ptr<sagas::downstream>> with_outbound(std::vector<std::shared_ptr<sagas::downstream>> services,
                                                              const outbound_clients& clients) {
  for (const auto& client : clients) services.push_back(client->downstream());
  return services;
}

std::vector<runtime::command_request> sample_data_of(const std::vector<domain>& all) {
  std::vector<runtime::command_request> commands;
  for (const auto& one : all) commands.insert(commands.end(), one.sample_data.begin(), one.sample_data.end());
  return commands;
}

/// Before the domains are loaded, because Lua files are checked against the stored contracts.
result<void> settle_contracts_after_crash(storage::store_options options) {
  if (!has_unsettled_contracts(options.folder)) return {};
  options.catches_up = false;
  BV_ASSIGN(const auto store, storage::open_rocks_store(options));
  return settle_contracts(options.folder, *store.log, options.shards);
}

void report_data_format(unsigned stored, unsigned configured, logger& log) {
  if (stored < configured)
    log.write(log_level::info, "storage",
              "the log will be converted to data format 2 once a shard has enough batches to compress. Versions up to "
              "0.3.0 cannot open that format. To prevent the conversion, set [storage] format = 1 before the start");
  else if (stored > configured)
    log.write(log_level::warning, "storage",
              "[storage] format = 1 allows no rollback, because the log already has data format 2. Remove the "
              "setting, so that new batches are compressed");
}

}  // namespace

running_node::parts::parts(const node_config& chosen, program of, logger& to)
    : whole(std::move(of)),
      config(chosen),
      log(to),
      cluster_apps(*whole.domains, reserved, notes_to(log, "cluster"), {config, whole, sharing_scope::cluster}),
      region_apps(*whole.domains, reserved, notes_to(log, "region"), {config, whole, sharing_scope::both_regions}),
      supervisor(runtime::process_clock(), chosen.node.clock_tolerance, notes_to(log, "clock")),
      actors(chosen.node.threads, [&chosen](auto& system) { configure_networking(chosen, system); }),
      later(sagas::make_thread_timer()),
      outbound(make_outbound_clients(config, whole, time, *later, log)),
      http_services(config.others, time, *later, notes_to(log, "services")),
      hosted(*whole.domains, with_outbound(http_services.all(), outbound), notes_to(log, "saga"),
             config.of<sagas::saga_settings>()) {}

/// Before the store is opened, because a role change truncates the log.
result<void> running_node::parts::prepare_region(storage::store_options& on_disk) {
  const auto& chosen = config.of<region_settings>();
  if (!chosen.wanted()) return check_usable_without_region(on_disk);
  runtime::node_options hosting;
  hosted.register_with(hosting);
  BV_ASSIGN(region, region_host::prepare(config, on_disk, hosting.aggregates, time, notes_to(log, "region")));
  if (is_follower()) on_disk.catches_up = on_disk.opens_corrupt = false;  // a mirror has no Raft group to repair it
  log.write(log_level::info, "region", "starting in a region",
            {{"region", chosen.name}, {"role", std::string(region->role_name())}});
  return {};
}

result<void> running_node::parts::open_region(const folder_history& history, std::function<void()> on_restart_wanted) {
  const bool copies_log = seat.options.founded.history != 0 || !seat.options.members.empty();
  cluster::link_options links{.meanings = history.meanings};
  region_apps.watch(links);
  return region->open(actors.system(), store, std::move(links), copies_log,
                      [this, notify = std::move(on_restart_wanted)](const std::string& reason) {
                        log.write(log_level::info, "region", "the node must restart", {{"reason", reason}});
                        wants_restart = true;
                        notify();
                      });
}

/// It may take as long as operators like. Until then health checks are answered all the same.
result<void> running_node::parts::find_seat(folder_history history, const std::function<bool()>& cancelled) {
  auto of_cluster = config;
  if (region) of_cluster.of<region_settings>().starts_as_primary = !is_follower();
  if (region) of_cluster.cluster.shards = region->cluster_shards();
  if (is_follower()) of_cluster.cluster.partial = false;
  if (is_follower()) history.has_log = false;  // the mirror is not the local cluster's log
  BV_TRY(protocols->wait([this] {
    const std::lock_guard lock(waits_mutex);
    return waits_for;
  }));
  BV_ASSIGN(seat, take_seat(actors.system(), of_cluster, history, log, notes_to(log, "cluster"),
                            {cancelled, [this](const error& what) {
                               const std::lock_guard lock(waits_mutex);
                               waits_for = what;
                             }}));
  return storage::complete_restored_part(*store.log, config.cluster.shards,
                                         storage::term_number{seat.options.founded.history_term});
}

result<folder_history> running_node::parts::adopt_folder(const storage::store_options& on_disk) {
  const bool has_log = has_stored_log(store, on_disk.shards);
  const bool is_partial = !storage::check_holds_all_shards(*store.log, on_disk.shards);
  const auto scan = [&](const storage::record_visitor& visit) {
    if (has_log)
      log.write(log_level::info, "node", "the applications have changed: reading the log once to find their data");
    return storage::scan_log(*store.log, on_disk.shards, visit);
  };
  BV_ASSIGN(const auto planned, plan_app_switch(on_disk.folder, *whole.domains, scan, is_partial));
  BV_TRY(apply_app_switch(planned, on_disk.folder, store));
  BV_TRY(adopt_contracts(contracts(), has_log || is_partial, on_disk, store));
  reserved.reset(planned.record);
  // Other nodes must not reuse the names that have data either.
  auto stored = contracts();
  std::ranges::copy(reserved.contracts(), std::back_inserter(stored));
  BV_ASSIGN(const auto part, storage::read_restored_part(*store.log));
  return folder_history{has_log, schema::encoded_meanings(stored), &cluster_apps, part};
}

result<void> running_node::parts::serve() {
  const auto served = make_node().and_then([this] {
    make_readiness();
    return protocols->serve(*door);
  });
  return served.map_error([this](const error& why) { return with_app_advice(why, *whole.domains); });
}

result<void> running_node::parts::make_node() {
  // Nothing that a restart must repeat depends on the seed: ids of retried commands come from the state.
  runtime::node_options options{.shards = config.cluster.shards,
                                .seed = fresh_number(),
                                .bounds = config.runtime,
                                .aggregates = {},
                                .projections = {},
                                .handlers = {},
                                .notes = without_apps_that_are_off(notes_to(log, "runtime"), *whole.domains),
                                .settings = {},
                                .retention = config.retention,
                                .cluster = {},
                                .flight = flight};
  options.tracing = tracer;
  options.supervisor = &supervisor;
  options.handlers_can_change = true;
  options.scrub_interval = config.storage.scrub_interval;
  seat.options.group.between_looks_ms = static_cast<std::uint64_t>(config.storage.scrub_interval.count());
  BV_ASSIGN(options.settings, domain_settings(config, whole));
  if (seat.links) {
    seat.options.readiness = [this] { return ready->check().and_then([this] { return check_health(whole); }); };
    seat.options.facts = [this](std::uint64_t request_id) {
      return placement_meter::is_own_request(request_id) ? placement.poll(request_id) : doctor_facts.poll(request_id);
    };
    seat.options.on_expelled = [this](const error& why) { expel(why); };
    seat.options.may_wait_for_peers = true;
    options.cluster = seat.options;
    options.check_type = std::bind_front(&app_agreement::check_type, &cluster_apps);
  }
  hosted.register_with(options);
  BV_TRY(
      check_retention(options.retention.rules, options.aggregates, options.projections, options.bounds.remember_for));
  if (region) BV_TRY(region->site().configure(options));
  disk_usage.emplace(store, options.shards, config.node.data_dir, options.retention.rules, time);
  const auto until_bound = runtime::time_until_stamp_bound(*store.log, time.now());
  std::this_thread::sleep_for(until_bound);  // tidy-allow: sleep: the clock itself has to advance, by at most a second
  node = std::make_unique<runtime::node>(actors.system(), store, time, std::move(options));
  if (region) {
    region->site().attach(*node);
    attached_site = {&region->site(), [](runtime::region::site* site) { site->stop_and_wait(); }};
  }
  measured.emplace(config.node.data_dir, certificates_of(config, whole), oldest_event(*store.log, node->events()));
  return open_door();
}

/// After the protocols have their ports, and before any saga runs.
void running_node::parts::attach_sagas() {
  saga_queries = hosted.attach(
      *node, time,
      {.in_background = [this](std::function<void()> work) { return saga_query_thread.run(std::move(work)); },
       .callback_url = sagas::callback_urls(services::callback_base_url(config.others, protocols->port("http"))),
       .draw_secret = [] { return edge::random_hex(sagas::callback_secret_size / 2); }});
}

void running_node::parts::make_readiness() {
  readiness::views views;
  for (const auto& projection : node->metrics().projections) views.push_back(node->projection_of(projection.name));
  ready.emplace(
      node->events(), std::move(views), [this] { return health(); }, seat.links != nullptr || is_follower());
}

result<void> running_node::parts::health() {
  if (const std::lock_guard lock(lost_files_mutex); lost_files) return failure(*lost_files);
  if (region) BV_TRY(check_region_ready(region->site().status()));
  BV_TRY(node->health());
  // The node would show personal fields as erased. It could not know at its start if it lacked the issuer's events.
  std::vector<std::string> codes;
  if (protocols) protocols->add_warnings(codes);
  if (std::ranges::count(codes, "wrong_key_file") > 0)
    return failure(error_kind::unavailable, "wrong_key_file",
                   is_follower() ? "a follower needs a copy of the primary region's key file"
                                 : "this data belongs to another key file; copy the file from another node",
                   "[access] key_file");
  if (!is_follower()) return {};
  // Reads and forwarded writes need no majority of the local cluster.
  if (auto local = cluster_node().health();
      !local && local.error().code != "no_majority" && local.error().code != "no_leader")
    return local;
  if (!has_first_cut.exchange(true)) ready->on_level();
  return {};
}

/// Called on an actor's thread.
void running_node::parts::recovered(result<void> outcome) {
  if (!outcome) {
    log.write(log_level::error, "node", "recovery failed", {{"reason", describe(outcome.error())}});
    ready->recovery_failed(std::move(outcome).error());
    return;
  }
  log.write(log_level::info, "node", "shards serve");
  if (seat.links && !is_follower()) become_level();
  if (!config.node.sample_data || is_passive()) return;
  between_goes = sagas::make_thread_timer();
  send_sample_data(node->entities(), *between_goes, sample_data_of(*whole.domains), [this](const sample_outcome& sent) {
    const bool is_empty = sent.created + sent.there_already + sent.failed == 0;
    log.write(sent.failed == 0 ? log_level::info : log_level::warning, "node",
              is_empty ? "sample data is enabled, but no application has any" : "sample data is there",
              {{"created", std::to_string(sent.created)},
               {"there_already", std::to_string(sent.there_already)},
               {"failed", std::to_string(sent.failed)},
               {"last_failure", sent.failed == 0 ? "" : describe(sent.last_failure)}});
  });
}

/// On an actor's thread too.
void running_node::parts::become_level() {
  node->level(level_in, [this](const result<void>& outcome) {
    if (outcome) return ready->on_level();
    if (outcome.error().code != "not_level") return;  // it is stopping
    log.write(log_level::warning, "node", "still waiting to catch up with the cluster",
              {{"reason", describe(outcome.error())}});
    become_level();
  });
}

/// On the links' thread.
void running_node::parts::expel(const error& why) {
  keep_from_starting(config.node.data_dir, why, log);
  ready->recovery_failed(why);
}

running_node::running_node(std::unique_ptr<parts> made) : parts_(std::move(made)) {}

result<std::unique_ptr<running_node>> running_node::start(const node_config& config, const program& of, logger& log,
                                                          const std::function<bool()>& cancelled,
                                                          std::function<void()> on_restart_wanted) {
  BV_ASSIGN(auto on_disk, checked_store_options(config));
  BV_TRY(check_encryption_keys(on_disk));
  on_disk.on_note = [&log](const std::string& line) { log.write(log_level::warning, "storage", line); };
  warn_of_unknown_addresses(on_disk, notes_to(log, "cluster"));
  const auto before = look_at_folder(config.node.data_dir);
  const bool is_new = is_new_data_dir(config);
  BV_TRY(settle_contracts_after_crash(on_disk));
  BV_ASSIGN(auto whole, with_loaded_domains(of, config, notes_to(log, "domains")));
  auto made = std::make_unique<parts>(config, std::move(whole), log);
  made->cipher = on_disk.cipher;
  keep_jumps_in(config.node.data_dir, made->supervisor, log);
  on_disk.on_files_lost = [node = made.get()](const error& problem) {
    const std::lock_guard lock(node->lost_files_mutex);
    node->lost_files = problem;
  };
  BV_TRY(made->prepare_region(on_disk));
  on_disk.on_commit = [&commits = made->commits](const storage::commit_stats& seen) { commits.observe(seen); };
  on_disk.on_background = [&commits = made->commits](const storage::background_work& done) { commits.observe(done); };
  BV_ASSIGN(made->store, storage::open_rocks_store(on_disk));
  if (!is_new) report_data_format(storage::stored_data_format(made->store), config.storage.format, log);
  BV_TRY(storage::mark_log(on_disk.folder, storage::log_mark::passive, made->is_passive()));
  made->run.emplace(config.node.data_dir, before, log);
  if (const auto& choice = app_choice_of(*made->whole.domains); choice.is_explicit)
    log.write(log_level::info, "node", "hosting applications", {{"apps", to_toml_list(choice.on)}});
  for (const auto& warning : config.warnings) log.write(log_level::warning, "config", warning);
  note_exposure(config, made->whole, log);
  if (is_new) write_outbound_markers(config, made->whole);
  for (const auto& client : made->outbound) client->start();
  BV_ASSIGN(const auto history, made->adopt_folder(on_disk));
  made->protocols.emplace(made->whole.protocols, made->surroundings(), log);
  if (config.cluster.wanted()) BV_TRY(made->find_seat(history, cancelled));
  if (made->region) BV_TRY(made->open_region(history, std::move(on_restart_wanted)));
  BV_TRY(made->serve());
  made->attach_sagas();
  static_cast<void>(check_health(made->whole));  // starts the checks
  const auto recovered = [p = made.get()](result<void> outcome) { p->recovered(std::move(outcome)); };
  if (!made->region) made->node->start(recovered);
  std::unique_ptr<running_node> running(new running_node(std::move(made)));
  if (const auto& region = running->parts_->region) BV_TRY(region->site().start(recovered));
  running->parts_->start_doctor(config);
  return running;
}

}  // namespace bv::tools
