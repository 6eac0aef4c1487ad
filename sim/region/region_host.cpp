// The life of a region node's process. What the checkers see of it is in region_host_checks.cpp.
#include "sim/region/region_host.hpp"

#include <chrono>
#include <utility>

#include "base/assert.hpp"
#include "runtime/region/control/record.hpp"
#include "sim/region/primary_copy.hpp"
#include "sim/region/region_pair.hpp"

namespace bv::sim {
namespace {

/// Between the end of a process and the start of the next, after a role change or an injected crash.
constexpr span role_restart_delay{std::chrono::milliseconds{1}, std::chrono::milliseconds{300}};

runtime::region::site_options site_options_of(const sim_node& node, const region_pair::environment& around) {
  const auto& where = around.what.where;
  const std::string region(where.region_of(node.number()));
  const bool east = region == region_layout::east;
  std::vector<std::string> addresses;
  addresses.reserve(where.nodes);
  for (const auto& other : around.in.nodes()) addresses.push_back(other->name());
  return {.deployment = "simulation",
          .region = region,
          .number = static_cast<std::uint8_t>(east ? 0 : 1),
          .node = node.name(),
          .starts_as = east ? runtime::region::role::primary : runtime::region::role::follower,
          .shards = where.shards,
          .address = node.name(),
          .nodes = std::move(addresses),
          .url = "http://" + region + ".invalid",
          .forwards_writes = where.regions.forward_writes};
}

node_disk::settings local_disk_settings(const plan& what, const std::string& node, const std::string& folder) {
  return {.tier = what.where.tier,
          .shards = 1,
          .write_time = what.journal_write,
          .seed = runtime::derive_seed(what.seed, "local disk/" + node),
          .folder = folder.empty() ? folder : folder + "-local"};
}

}  // namespace

struct region_host::process {
  std::unique_ptr<sim_links> links;
  std::unique_ptr<runtime::region::site> site;
};

region_host::region_host(sim_node& node, region_pair& regions)
    : node_(node),
      regions_(regions),
      options_(site_options_of(node, regions.around())),
      random_(runtime::derive_seed(regions.around().what.seed, "region/" + node.name())),
      local_disk_(
          node.around_.time, local_disk_settings(regions.around().what, node.name(), node.around_.folder),
          [](storage::shard_id, storage::log_index, bytes_view) {}, [](std::uint64_t) {}),
      folder_(node.disk(), local_disk_, [this](const runtime::durable_cell* cell) { return before_step(cell); }),
      applied_(options_.shards) {
  prepared_.role = options_.starts_as;
  node.region_ = this;
}

runtime::region::site& region_host::site() const {
  const auto running = process_.lock();
  BV_ASSERT(running, "the site of a node that is down is used");
  return *running->site;
}

void region_host::log(trace_kind kind, const std::string& text) const {
  regions_.around().log.add(node_.around_.time.now(), kind, node_.name(), text);
}

result<bool> region_host::prepare(const sagas::application& hosted) {
  runtime::node_options registered;
  hosted.register_with(registered);
  preparing_ = true;
  auto prepared =
      runtime::region::prepare(options_, folder_, registered.aggregates, node_.node_time(), node_.notes_of_process());
  preparing_ = false;
  if (std::exchange(crashed_, false)) {
    start_later();
    return false;
  }
  BV_ASSIGN(prepared_, std::move(prepared));
  log(trace_kind::node, "role: " + std::string(name_of(prepared_.role)));
  resume_observation();
  take_seat();
  node_.disk().set_replicated(is_follower() || node_.seat_.has_value());
  return true;
}

/// Until its first role change, a region's cluster is founded without a bootstrap, as other simulated clusters are.
void region_host::take_seat() {
  const auto members = regions_.hosts_of(region());
  node_.seat_ = prepared_.seat;
  node_.seat_id_ = prepared_.seat ? std::optional(prepared_.seat_id) : std::nullopt;
  if (prepared_.seat || members.size() == 1) return;
  auto& charter = node_.seat_.emplace().founded;
  charter.cluster = 1U + options_.number;
  charter.shards = prepared_.cluster_shards;
  charter.replicas = regions_.around().what.where.replicas;
  for (const auto* member : members) {
    const auto& founder = member->node();
    charter.founders.push_back({founder.id_of(founder.number()).value, founder.name(), founder.name()});
  }
}

result<std::shared_ptr<void>> region_host::configure(runtime::node_options& options, caf::actor_system& system,
                                                     storage::store& store) {
  if (options.cluster) {
    options.cluster->addresses.clear();
    for (const auto* member : regions_.hosts_of(region())) options.cluster->addresses.push_back(member->node().name());
  }
  auto starting = std::make_shared<process>();
  starting->links = std::make_unique<sim_links>(node_.name(), node_.life(), node_.around_.time,
                                                regions_.around().in.net(), regions_.board());
  starting->site = std::make_unique<runtime::region::site>(
      options_, prepared_,
      runtime::region::site_host{.system = system,
                                 .time = node_.node_time(),
                                 .folder = folder_,
                                 .store = store,
                                 .links = *starting->links,
                                 .notes = node_.notes_of_process(),
                                 .restart = [this](const std::string& reason) { restart(reason); }});
  BV_TRY(starting->site->configure(options));
  cut_cell_ = options.mirror;
  process_ = starting;
  return starting;
}

void region_host::restart(const std::string& reason) {
  if (crashed_) return;
  log(trace_kind::node, "restarts: " + reason);
  node_.probe("role_restart");
  auto& time = node_.around_.time;
  const auto same_process = [this, life = node_.life()] { return node_.up() && node_.life() == life; };
  const auto close = [this, same_process] {
    if (!same_process()) return;
    const auto closed = node_.close();
    BV_ASSERT(closed || node_.disk().failing(), "the store does not close at a role change");
    start_later();
  };
  time.after({}, [this, same_process, close, &time] {
    // A node that a fault is stopping is started again by that fault.
    if (same_process() && !node_.stopping()) node_.stop([close, &time] { time.after({}, close); });
  });
}

void region_host::start_later() {
  node_.around_.time.after(draw(role_restart_delay, random_), [this] {
    if (!node_.up()) regions_.around().start(node_);
  });
}

/// While a node is prepared, it crashes before the step. A running one finishes the step and its current turn.
result<void> region_host::before_step(const runtime::durable_cell* cell) {
  const auto failed = [] {
    return failure(error_kind::unavailable, "disk_failed", "the node has crashed (simulated)");
  };
  if (crashed_) return failed();
  if (cell == &folder_.cell(runtime::region::addresses_cell)) return {};  // no step of a role change
  const bool stores_cut = !preparing_ && cell == cut_cell_;
  if (!preparing_ && !stores_cut) node_.probe("role_change");
  if (stores_cut || !regions_.injects_crashes() ||
      random_.below(100) >= regions_.around().what.where.regions.crash_percent)
    return {};
  log(trace_kind::fault, "crash during a role change");
  if (preparing_) {
    crashed_ = true;
    return failed();
  }
  node_.pause_until(node_.around_.time.now() + role_restart_delay.min);
  node_.around_.time.after({}, [this, life = node_.life()] {
    if (!node_.up() || node_.life() != life) return;
    node_.crash(unsynced::drawn);
    start_later();
  });
  return {};
}

void region_host::crash(unsynced in_flight) {
  crashed_ = true;
  local_disk_.crash(in_flight);
  process_.lock()->links->stop();
  site_gone_ = false;
  site().abandon([this] { site_gone_ = true; });
}

void region_host::settle_after_crash() {
  BV_ASSERT(site_gone_, "an actor outlives its site");
  crashed_ = false;
  local_disk_.settle_after_crash();
}

void region_host::operate(const region_fault& command) { regions_.operations().enqueue(command, node_.number()); }

/// A member's directory does not start without its cluster, so a cluster is copied by a backup.
void region_host::start_second_copy(duration lasts) {
  if (prepared_.role != runtime::region::role::primary || !node_.serving() || node_.stopping()) return;
  const auto suffix = "-copy" + std::to_string(node_.region_copies_.size() + 1);
  auto options = options_;
  options.address += suffix;
  const auto& folder = node_.around_.folder;
  const auto owned =
      std::make_shared<primary_copy>(std::move(options), regions_, folder.empty() ? folder : folder + suffix);
  node_.region_copies_.push_back(owned);
  auto* const copy = owned.get();
  const auto start = [this, copy, lasts](const result<void>& filled) {
    const auto started = filled.and_then([&] { return copy->start(prepared_.stored, lasts); });
    log(trace_kind::fault, started ? "a second copy starts" : "no second copy: " + describe(started.error()));
  };
  if (!node_.seated())
    return start(node_.disk().copy().and_then([copy](const auto& image) { return copy->disk().put_back(image); }));
  node_.back_up([copy, start](const result<backup_image>& backup) {
    start(backup.and_then([copy](const backup_image& image) { return copy->disk().replace(&image); }));
  });
}

}  // namespace bv::sim
