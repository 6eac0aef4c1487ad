#include "tools/server/node/doctor/diagnosis.hpp"

#include <algorithm>

#include "tools/server/node/cluster/cluster_report.hpp"
#include "tools/server/node/cluster/placement_report.hpp"
#include "tools/server/node/doctor/advice.hpp"

namespace bv::tools::doctor {
namespace {

using std::chrono::days;
using std::chrono::hours;

/// The fewest that tolerate a failure.
constexpr std::size_t voters_min = 3;
// These three equal the thresholds of deploy/alerts.yml.
constexpr std::chrono::seconds clock_offset_max{1};
constexpr std::uint64_t batches_behind_max = 10'000;
constexpr std::int64_t disk_free_percent_min = 10;
/// A backup that is dated further ahead was made with a wrong clock, and would look recent for too long.
constexpr hours backup_ahead_max{1};

std::string time_text(timestamp time) { return to_rfc3339({time.ns - time.ns % 1'000'000'000}); }

template <class Entry>
void merge_entry(std::vector<Entry>& entries, Entry added, std::string Entry::*name, const std::string& node) {
  auto entry = std::ranges::find_if(
      entries, [&](const Entry& other) { return other.*name == added.*name && other.message == added.message; });
  if (entry == entries.end()) entry = entries.insert(entry, std::move(added));
  if (!node.empty() && std::ranges::count(entry->nodes, node) == 0) entry->nodes.push_back(node);
}

class rule_run {
 public:
  rule_run(const deployment_facts& facts, const limits& thresholds) : facts_(facts), limits_(thresholds) {}

  diagnosis run() && {
    check_voters();
    check_zones();
    for (const auto& member : facts_.cluster.nodes)
      if (member.standing < runtime::members::standing::leaving || member.self) check_member(member);
    check_backups();
    return std::move(result_);
  }

 private:
  void report(const std::string& code, const std::string& node, std::string message) {
    const auto standard = advice_for(code);
    if (message.empty()) message = standard.message;
    merge_entry(result_.findings, {code, {}, std::move(message), std::string(standard.remedy)}, &finding::code, node);
  }
  void pass(const std::string& check, const std::string& node, std::string message) {
    merge_entry(result_.passed, {check, {}, std::move(message)}, &remark::check, node);
  }
  void skip(const std::string& check, const std::string& node, std::string reason) {
    merge_entry(result_.unchecked, {check, {}, std::move(reason)}, &remark::check, node);
  }
  [[nodiscard]] bool has_finding(const std::string& code, const std::string& node) const {
    return std::ranges::any_of(result_.findings, [&](const finding& found) {
      return found.code == code && std::ranges::count(found.nodes, node) > 0;
    });
  }

  void check_voters() {
    const auto& cluster = facts_.cluster;
    if (!cluster.members) return pass("voters", {}, "this is a single node, so only backups survive its disk");
    const auto& state = cluster.members->state;
    std::size_t fewest = state.replicas, leaderless = 0;
    for (const auto& planned : state.shards) fewest = std::min(fewest, planned.voters.size());
    for (const auto& shard : cluster.shards) {
      const auto voters = std::ranges::count(shard.followers, true, &runtime::follower_status::votes);
      if (shard.leader == runtime::node_id{})
        ++leaderless;
      else if (voters > 0)
        fewest = std::min(fewest, static_cast<std::size_t>(voters));
    }
    if (leaderless > 0)
      report("shard_without_leader", {},
             std::to_string(leaderless) + " of " + std::to_string(cluster.shards.size()) + " shards have no leader");
    const auto counts = "voters per shard: " + std::to_string(fewest) + ", replicas: " + std::to_string(state.replicas);
    if (fewest < voters_min && state.nodes.size() > 1)
      report("too_few_voters", {}, "the failure of one node can stop a shard (" + counts + ")");
    else if (fewest < state.replicas)
      report("too_few_voters", {}, "a shard has fewer voters than intended (" + counts + ")");
    else if (leaderless == 0)
      pass("voters", {}, counts);
  }

  void check_zones() {
    if (!facts_.cluster.members) return;
    for (auto& warning : zone_warnings(facts_.cluster.members->state)) report("zone_at_risk", {}, std::move(warning));
  }

  void check_member(const runtime::peer_status& member) {
    const auto& name = member.name;
    if (!member.answers) report("member_unreachable", name, "the node " + health_of(member).trouble);
    if (!member.unready_code.empty()) report(member.unready_code, name, member.unready);
    for (const auto& shard : facts_.cluster.shards)
      for (const auto& follower : shard.followers)
        if (member.answers && follower.node == member.node && follower.entries_behind > batches_behind_max)
          report("member_behind", name, "more than " + std::to_string(batches_behind_max) + " batches are missing");
    const auto reported = facts_.nodes.find(member.node);
    if (reported == facts_.nodes.end()) {
      has_all_facts_ = false;
      if (member.answers && !member.facts.empty()) report("member_slow", name, "the node did not finish its checks");
      return skip("node", name,
                  member.answers && member.facts.empty()
                      ? "the node's version reports only its readiness"
                      : "its clock, disk, certificates, keys and settings are unknown");
    }
    const auto& node = reported->second;
    for (const auto& [code, message] : node.conditions)
      if (code != member.unready_code && (!message.empty() || !has_finding(code, name))) report(code, name, message);
    for (const auto& [check, reason] : node.unchecked) skip(check, name, reason);
    check_clock(name, node);
    check_certificates(name, node);
    check_disk(name, node);
    check_keys(name, node);
  }

  void check_clock(const std::string& name, const node_facts& node) {
    const auto offset = std::chrono::duration_cast<std::chrono::milliseconds>(node.clock_offset);
    if (std::chrono::abs(offset) <= clock_offset_max || has_finding("clock_skewed", name)) return;
    report("clock_offset", name,
           "the clock is " + std::to_string(std::chrono::abs(offset).count()) +
               (offset.count() > 0 ? " ms ahead" : " ms behind"));
  }

  void check_certificates(const std::string& name, const node_facts& node) {
    for (const auto& [use, end] : node.certificates_end)
      if (end < facts_.now + days{limits_.certificate_days})
        report(use.ends_with("authority") ? "authority_expiring" : "certificate_expiring", name,
               "the certificate `" + use + (end <= facts_.now ? "` expired at " : "` expires at ") + time_text(end));
  }

  void check_disk(const std::string& name, const node_facts& node) {
    if (node.disk_bytes < 100) return skip("disk", name, "the file system does not report its size");
    const auto free_percent = node.disk_free_bytes / (node.disk_bytes / 100);
    auto summary = std::to_string(free_percent) + "% of the disk is free";
    const auto growth = node.disk_growth_bytes_per_day.value_or(0);
    if (growth > 0)
      summary += "; days left at " + std::to_string(growth / 1'000'000) +
                 " MB per day: " + std::to_string(node.disk_free_bytes / growth);
    else if (node.disk_growth_bytes_per_day)
      summary += ", and its use is not growing";
    else
      skip("disk_growth", name, "the days left are not known until the node has measured its disk for six hours");
    if (free_percent < disk_free_percent_min)
      report("disk_nearly_full", name, summary);
    else if (growth > 0 && node.disk_free_bytes / growth < limits_.disk_days)
      report("disk_full_soon", name, summary);
    else
      pass("disk", name, summary);
  }

  void check_keys(const std::string& name, const node_facts& node) {
    for (const auto& [id, state] : node.key_states) {
      if (state == "old") report("old_key_in_use", name, "files are still encrypted with the old key " + id);
      if (state == "missing")
        report("encryption_key_unknown", name, "the key file lacks the key " + id + ", which is in use");
      if (state == "clear") report("mail_not_encrypted", name, "the data directory has mail files in clear text");
    }
  }

  void check_backups() {
    timestamp newest, future;
    for (const auto& [id, node] : facts_.nodes)
      for (const auto time : {node.local_backup, node.bucket_backup}) {
        auto& latest = time <= facts_.now + backup_ahead_max ? newest : future;
        latest = std::max(latest, time);
      }
    const auto summary = newest != timestamp{}   ? "the newest backup is from " + time_text(newest)
                         : future != timestamp{} ? "the last backup is dated in the future, so its age is unknown"
                                                 : "no backup is known";
    if (newest >= facts_.now - hours{limits_.backup_hours})
      pass("backup", {}, summary);
    else if (facts_.is_passive)
      skip("backup", {}, summary + ", but the primary region may have made one");
    else if (!has_all_facts_)
      skip("backup", {}, summary + ", but a node that did not report may have made one");
    else
      report("no_recent_backup", {}, summary);
  }

  const deployment_facts& facts_;
  const limits& limits_;
  bool has_all_facts_ = true;
  diagnosis result_;
};

}  // namespace

diagnosis diagnose(const deployment_facts& facts, const limits& thresholds) {
  return rule_run(facts, thresholds).run();
}

}  // namespace bv::tools::doctor
