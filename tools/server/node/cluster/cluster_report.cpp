#include "tools/server/node/cluster/cluster_report.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cctype>
#include <cmath>
#include <optional>
#include <utility>

#include "base/time.hpp"
#include "tools/server/node/cluster/placement_report.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;
namespace members = runtime::members;

using runtime::cluster_status;

std::string name_of(const members::state& of, std::uint64_t id) {
  const auto* const found = members::find(of, id);
  return found ? found->name : id == 0 ? std::string() : std::to_string(id);
}

/// In the shard where it is furthest behind, as the leaders see it. Nothing if nobody leads.
std::optional<std::uint64_t> entries_behind(const cluster_status& seen, std::uint64_t id) {
  std::optional<std::uint64_t> most;
  for (const auto& shard : seen.shards)
    for (const auto& one : shard.followers)
      if (one.node.value == id) most = std::max(most.value_or(0), one.entries_behind);
  return most;
}

json::object node_report(const cluster_status& seen, const members::node& one) {
  std::int64_t votes = 0, leads = 0;
  for (const auto& shard : seen.members->state.shards) votes += std::ranges::count(shard.voters, one.id);
  for (const auto& shard : seen.shards) leads += shard.leader.value == one.id;
  const auto peer = std::ranges::find(seen.nodes, runtime::node_id{one.id}, &runtime::peer_status::node);
  const auto health = peer == seen.nodes.end() ? member_health{"unknown", {}} : health_of(*peer);
  json::object text{{"name", one.name},
                    {"id", std::to_string(one.id)},
                    {"address", one.address},
                    {"zone", one.zone},
                    {"standing", std::string(to_string(one.standing))},
                    {"since", one.since == timestamp{} ? "" : to_rfc3339(one.since)},
                    {"feature_level", one.feature_level},
                    {"reached", peer != seen.nodes.end() && peer->reached},
                    {"health", health.word},
                    {"votes", votes},
                    {"leads", leads}};
  if (const auto behind = entries_behind(seen, one.id)) text["entries_behind"] = *behind;
  return text;
}

json::object shard_report(const cluster_status& seen, std::size_t number) {
  const auto& now = seen.members->state;
  const auto& shard = seen.shards[number];
  json::object text{{"shard", number},
                    {"leader", name_of(now, shard.leader.value)},
                    {"term", shard.term.value},
                    {"committed", shard.committed.value},
                    {"taken_in", shard.taken_in.value}};
  if (number < now.shards.size()) {
    json::array voters;
    for (const auto id : now.shards[number].voters) voters.emplace_back(name_of(now, id));
    text["voters"] = std::move(voters);
    text["settled"] = now.shards[number].settled;
  }
  json::array followers;
  for (const auto& one : shard.followers)
    followers.push_back(json::object{
        {"name", name_of(now, one.node.value)}, {"votes", one.votes}, {"entries_behind", one.entries_behind}});
  text["followers"] = std::move(followers);
  return text;
}

json::array problems_of(const cluster_status& seen, std::size_t led) {
  json::array all;
  if (led < seen.shards.size())
    all.emplace_back(std::to_string(led) + " of " + std::to_string(seen.shards.size()) + " shards have a leader");
  for (const auto& one : seen.nodes)
    if (const auto health = health_of(one); !health.trouble.empty())
      all.emplace_back("node " + one.name + " " + health.trouble);
  return all;
}

void add_stored(const placement_facts& facts, json::object& node) {
  json::array held;
  std::uint64_t log_bytes = 0;
  for (const auto& [shard, load] : facts.held) {
    held.emplace_back(shard);
    log_bytes += load.log_bytes;
  }
  node["held"] = std::move(held);
  node["log_bytes"] = log_bytes;
  node["data_bytes"] = facts.data_bytes;
  if (facts.disk_bytes > 0) node["free_bytes"] = facts.free_bytes;
}

/// A shard is hot if it has more than twice the average rate of the others, and at least ten events per second.
void add_loads(const placement_survey& seen, json::array& shards) {
  constexpr double hot_factor = 2, hot_events_per_s_min = 10;
  double total_per_s = 0;
  for (std::size_t i = 0; i < shards.size(); ++i) total_per_s += seen.load_of(i).value_or(shard_load{}).events_per_s;
  for (std::size_t i = 0; i < shards.size(); ++i) {
    auto& shard = shards[i].as_object();
    json::array holders;
    for (const auto& member : seen.cluster.members->state.nodes)
      if (const auto* const facts = seen.facts_of(member.id);
          facts && facts->held.contains(static_cast<std::uint16_t>(i)))
        holders.emplace_back(member.name);
    shard["holders"] = std::move(holders);
    const auto load = seen.load_of(i);
    if (!load) continue;
    shard["log_bytes"] = load->log_bytes;
    shard["events_per_s"] = std::round(load->events_per_s * 10) / 10;
    shard["hot"] =
        load->events_per_s >= hot_events_per_s_min &&
        load->events_per_s * static_cast<double>(shards.size() - 1) > hot_factor * (total_per_s - load->events_per_s);
  }
}

json::value with_camel_case_names(const json::value& value) {
  if (const auto* const items = value.if_array()) {
    json::array converted;
    converted.reserve(items->size());
    for (const auto& item : *items) converted.push_back(with_camel_case_names(item));
    return converted;
  }
  if (!value.is_object()) return value;
  json::object converted;
  for (const auto& [key, member] : value.get_object()) {
    std::string name(key);
    for (auto at = name.find('_'); at != name.npos; at = name.find('_'))
      name.replace(at, 2, 1, static_cast<char>(std::toupper(name[at + 1])));
    converted[name] = with_camel_case_names(member);
  }
  return converted;
}

}  // namespace

member_health health_of(const runtime::peer_status& who) {
  // What leaves may be gone already.
  const bool counts = who.standing < members::standing::leaving;
  const auto troubled = [counts](std::string word, std::string trouble) {
    return member_health{std::move(word), counts ? std::move(trouble) : std::string()};
  };
  if (who.tells && who.unready_code.empty()) return {"ok", {}};
  if (who.tells && who.unready_code == "handler_unavailable")
    return troubled(who.unready_code, "is ready, but " + who.unready);
  if (who.tells) return troubled(who.unready_code, "is not ready: " + who.unready);
  if (who.answers) return {"unknown", {}};
  if (who.reached) return troubled("silent", "does not respond");
  return troubled("unreachable", who.lives ? "can't be reached from the queried node, but is reachable from others"
                                           : "can't be reached");
}

json::object cluster_report(const cluster_status& seen) {
  json::array nodes, waiting, shards;
  const auto& now = seen.members->state;
  for (const auto& one : now.nodes) nodes.push_back(node_report(seen, one));
  for (const auto& one : seen.waiting) waiting.push_back(json::object{{"name", one.name}, {"address", one.address}});
  for (std::size_t i = 0; i < seen.shards.size(); ++i) shards.push_back(shard_report(seen, i));
  const auto self = std::ranges::find(seen.nodes, true, &runtime::peer_status::self);
  const auto led = static_cast<std::size_t>(
      std::ranges::count_if(seen.shards, [](const auto& one) { return one.leader != runtime::node_id{}; }));
  return {{"node", self == seen.nodes.end() ? "" : self->name},
          {"replicas", now.replicas},
          {"copies", now.partial ? "replicas" : "all"},
          {"nodes", std::move(nodes)},
          {"waiting", std::move(waiting)},
          {"shards", std::move(shards)},
          {"led", led},
          {"settled", now.shards.size() - members::unsettled(now)},
          {"balancing", now.balancing},
          {"problems", problems_of(seen, led)}};
}

json::array moves_report(const placement_survey& seen) {
  json::array moves;
  for (const auto& move : moves_of(seen.cluster))
    moves.push_back(json::object{{"shard", move.shard},
                                 {"to", name_of(seen.cluster.members->state, move.node)},
                                 {"batches_copied", move.batches_copied},
                                 {"batches", move.batches},
                                 {"log_bytes", seen.load_of(move.shard).value_or(shard_load{}).log_bytes}});
  return moves;
}

json::object cluster_report(const placement_survey& seen) {
  auto report = cluster_report(seen.cluster);
  const auto& nodes = seen.cluster.members->state.nodes;
  for (std::size_t i = 0; i < nodes.size(); ++i)
    if (const auto* const facts = seen.facts_of(nodes[i].id)) add_stored(*facts, report.at("nodes").at(i).as_object());
  add_loads(seen, report.at("shards").as_array());
  report["moves"] = moves_report(seen);
  report["warnings"] = json::value_from(placement_warnings(seen));
  return report;
}

std::string placement_text(const placement_survey& seen) {
  return json::serialize(with_camel_case_names(cluster_report(seen)));
}

}  // namespace bv::tools
