// Connects `bv admin doctor` to the parts of a running node.
#include <algorithm>

#include "tools/server/node/doctor/file_facts.hpp"
#include "tools/server/node/doctor/history.hpp"
#include "tools/server/node/operations/doctor_operation.hpp"
#include "tools/server/node/running_node_parts.hpp"

namespace bv::tools {
namespace {

constexpr std::chrono::seconds doctor_survey_timeout{2};
/// As in deploy/alerts.yml.
constexpr std::chrono::seconds follower_lag_max{30};

/// Protocols publish their state as metrics.
struct gauge_reader final : edge::metrics {
  std::map<std::string, double> values;

  void gauge(std::string name, std::string, double value) override { values[name] = value; }
  void counter(std::string, std::string, double) override {}
  void counters(std::string, std::string, const std::string&, const labelled&) override {}
  void gauges(std::string, std::string, const std::string&, const labelled&) override {}
  void histogram(std::string, std::string, const runtime::histogram::view&, double) override {}
};

void add_protocol_facts(const spoken_protocols& protocols, doctor::node_facts& facts) {
  gauge_reader gauges;
  protocols.measure(gauges);
  const auto backup_s = static_cast<std::int64_t>(gauges.values["backup_last_success_timestamp_seconds"]);
  facts.bucket_backup = timestamp{} + std::chrono::seconds{backup_s};
  if (gauges.values["access_policies_refused"] > 0)
    facts.conditions.push_back({"setting_ignored", "the policy files are invalid, so the previous policies apply"});
}

void add_region_facts(const runtime::region::status& status, doctor::node_facts& facts) {
  if (!status.promotion_obstacle.code.empty())
    facts.conditions.push_back({"follower_not_promotable", status.promotion_obstacle.message});
  for (const auto& link : status.rejected)
    facts.conditions.push_back({"region_link_rejected", link.reason.code + ": " + link.reason.message});
  for (const auto& node : status.nodes) {
    if (node.missing && node.region != status.self.region)
      facts.conditions.push_back({"member_unreachable", node.name + " of the other region has no link"});
    else if (node.role == runtime::region::role::follower && node.lag > follower_lag_max)
      facts.conditions.push_back(
          {"follower_lagging", node.name + " is more than " + std::to_string(follower_lag_max.count()) + " s behind"});
  }
  facts.unchecked["other_region"] = "only its links and lag are known here; run this command there too";
}

}  // namespace

/// Keeps a copy of the config, because a reload changes `config` on another thread.
void running_node::parts::start_doctor(const node_config& started_with) {
  const auto gather = [this, started_with] {
    auto facts = doctor::read_file_facts(started_with, whole, cipher.get(), time.now());
    auto& conditions = facts.conditions;
    const auto clock = supervisor.status();
    // Of two clocks, either can be the wrong one.
    facts.clock_offset = clock.peers.size() == 1 && !clock.is_skewed ? -clock.peers.begin()->second : clock.offset;
    if (clock.is_skewed) conditions.push_back({"clock_skewed", clock.problem});
    if (!seat.links && !region) facts.unchecked["clock"] = "a single node has no other clock to compare with";
    for (auto& text : reload.ignored_settings()) conditions.push_back({"setting_ignored", std::move(text)});
    for (const auto* agreement : {&cluster_apps, &region_apps})
      for (auto& text : agreement->differing_settings()) conditions.push_back({"settings_differ", std::move(text)});
    if (std::ranges::any_of(cluster_node().cluster().shards, &runtime::shard_status::repairing))
      conditions.push_back({"log_damaged"});
    for (const auto& view : node->metrics().projections)
      if (!view.failed.empty()) conditions.push_back({"view_stopped", "the read model " + view.name + " has stopped"});
    add_protocol_facts(*protocols, facts);
    if (region) add_region_facts(region->site().status(), facts);
    for (auto& code : warnings()) conditions.push_back({std::move(code)});
    return doctor::encode_facts(facts);
  };
  if (seat.links)
    placement.start(cluster_node(), is_follower() ? nullptr : &store, started_with, seat.options.group.copying,
                    [data_dir = started_with.node.data_dir] {
                      // A moved shard would look like growth.
                      forget_usage(data_dir);
                      doctor::forget_disk_use(data_dir);
                    });
  doctor_facts.start(gather, [this] {
    doctor::record_disk_use(config.node.data_dir, time.now());
    if (ready->check()) disk_usage->update();  // a log that is being copied would look like growth
  });
}

std::unique_ptr<admin::operation> running_node::parts::make_doctor() {
  const auto survey = [this](std::uint64_t request_id) {
    auto status = cluster_node().survey(doctor_survey_timeout, request_id);
    if (std::ranges::any_of(status.nodes, &runtime::peer_status::self)) return status;
    const auto readiness = ready->check();
    status.nodes.push_back({.name = config.node.id,
                            .self = true,
                            .answers = true,
                            .unready_code = readiness ? "" : readiness.error().code,
                            .unready = readiness ? "" : readiness.error().message,
                            .facts = doctor_facts.poll(request_id)});
    return status;
  };
  return doctor::make_doctor_operation(survey, time, is_passive());
}

}  // namespace bv::tools
