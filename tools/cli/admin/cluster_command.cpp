#include "tools/cli/admin/cluster_command.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <cstdio>
#include <string_view>
#include <vector>

#include "protocols/command_line/exit_codes.hpp"
#include "tools/cli/admin/answers.hpp"
#include "tools/cli/admin/progress_line.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;

std::string text_at(const json::object& of, std::string_view key) { return std::string(of.at(key).as_string()); }
std::string number_at(const json::object& of, std::string_view key) {
  return std::to_string(of.at(key).to_number<std::uint64_t>());
}

/// The nodes that are asked for it have 2 s to answer.
constexpr std::chrono::seconds report_within{15};
/// The node tells twice a second how far it is, but for when it asks whoever leads the membership.
constexpr std::chrono::seconds change_silence_max{60};

result<json::object> ask_cluster(const node_place& where, const std::string& operation, const json::object& arguments,
                                 const std::function<void(const json::object&)>& progress,
                                 std::chrono::seconds at_most) {
  BV_ASSIGN(const auto data_dir, data_dir_of(where));
  auto said = ask_node(data_dir, operation, arguments, progress, at_most);
  if (said || said.error().code != "no_such_operation") return said;
  if (operation != "cluster" && ask_node(data_dir, "cluster", {}, progress, report_within))
    return failure(error_kind::conflict, "cluster_upgrading",
                   "the node's version lacks this command: upgrade all nodes");
  return failure(error_kind::conflict, "not_in_a_cluster", "the node is not in a cluster: its config has no seeds");
}

/// What is wrong, a line each. A node of an earlier version does not say.
void print_problems(const json::object& said) {
  if (const auto* const warnings = said.if_contains("warnings"))
    for (const auto& warning : warnings->as_array()) std::printf("warning: %s\n", warning.as_string().c_str());
  if (const auto* const problems = said.if_contains("problems"))
    for (const auto& one : problems->as_array()) std::printf("%s\n", one.as_string().c_str());
}

bool is_well(const json::object& said) {
  const auto* const problems = said.if_contains("problems");
  return !problems || problems->as_array().empty();
}

std::string health_in(const json::object& node) {
  if (node.contains("health")) return text_at(node, "health");
  return node.at("reached").as_bool() ? "unknown" : "unreachable";
}

void print_nodes(const json::object& said) {
  std::vector<std::vector<std::string>> rows{
      {"NODE", "ADDRESS", "STANDING", "SINCE", "HEALTH", "BEHIND", "VOTES", "LEADS", "LEVEL"}};
  for (const auto& each : said.at("nodes").as_array()) {
    const auto& one = each.as_object();
    const bool self = one.at("name") == said.at("node");
    rows.push_back({text_at(one, "name") + (self ? " (asked)" : ""), text_at(one, "address"), text_at(one, "standing"),
                    text_at(one, "since"), health_in(one),
                    one.contains("entries_behind") ? number_at(one, "entries_behind") : "-", number_at(one, "votes"),
                    number_at(one, "leads"), number_at(one, "feature_level")});
  }
  for (const auto& each : said.at("waiting").as_array())
    rows.push_back({text_at(each.as_object(), "name"), text_at(each.as_object(), "address"), "waiting to join", "", "",
                    "", "", "", ""});
  print_table(rows);
  std::printf("replicas: %s\n", number_at(said, "replicas").c_str());
  std::printf("%s of %zu shards are settled%s\n", number_at(said, "settled").c_str(),
              said.at("shards").as_array().size(),
              said.at("balancing").as_bool() ? "; rebalancing voters and leaders" : "");
  print_problems(said);
}

std::string followers_of(const json::object& shard) {
  std::string all;
  for (const auto& each : shard.at("followers").as_array()) {
    const auto& one = each.as_object();
    if (one.at("name") == shard.at("leader")) continue;
    const auto behind = one.at("entries_behind").to_number<std::uint64_t>();
    all += (all.empty() ? "" : ", ") + text_at(one, "name") + (one.at("votes").as_bool() ? "" : " (no vote)") +
           (behind == 0 ? " caught up" : " " + std::to_string(behind) + " behind");
  }
  return all;
}

void print_shards(const json::object& said) {
  std::vector<std::vector<std::string>> rows{
      {"SHARD", "LEADER", "TERM", "VOTERS", "SETTLED", "COMMITTED", "FOLLOWERS (AS THE LEADER SEES THEM)"}};
  for (const auto& each : said.at("shards").as_array()) {
    const auto& one = each.as_object();
    std::string voters;
    if (const auto* const named = one.if_contains("voters"))
      for (const auto& name : named->as_array()) voters += (voters.empty() ? "" : ",") + std::string(name.as_string());
    const auto* const settled = one.if_contains("settled");
    rows.push_back({number_at(one, "shard"), text_at(one, "leader").empty() ? "-" : text_at(one, "leader"),
                    number_at(one, "term"), voters, settled && settled->as_bool() ? "yes" : "no",
                    number_at(one, "committed"), followers_of(one)});
  }
  print_table(rows);
  print_problems(said);
}

int show(const char* command, const question_options& options, void (*print_text)(const json::object&)) {
  const auto said = ask_cluster(
      options.node, "cluster", {}, [](const json::object&) {}, report_within);
  if (!said) return give_up(command, said.error());
  options.json ? print_json(*said) : print_text(*said);
  return is_well(*said) ? exit_done : exit_failed;
}

json::object arguments_of(const cluster_change_options& options) {
  json::object all{{"wait", options.wait}};
  if (!options.name.empty()) all["name"] = options.name;
  if (!options.with.empty()) all["with"] = options.with;
  if (options.alive) all["alive"] = true;
  if (options.shard >= 0) all["shard"] = options.shard;
  if (options.replicas > 0) all["count"] = options.replicas;
  if (options.fewer_replicas) all["fewer_replicas"] = true;
  return all;
}

}  // namespace

int run_nodes_command(const question_options& options) { return show("nodes", options, print_nodes); }
int run_shards_command(const question_options& options) { return show("shards", options, print_shards); }

int run_cluster_change_command(const cluster_change_options& options) {
  const auto said = [&] {
    progress_line line(stderr, ::isatty(STDERR_FILENO) != 0);
    const auto show_settled = [&](const json::object& now) {
      if (!options.json)
        line.show_count("shards settled", now.at("settled").to_number<std::uint64_t>(),
                        now.at("shards").to_number<std::uint64_t>());
    };
    return ask_cluster(options.node, options.operation, arguments_of(options), show_settled, change_silence_max);
  }();
  if (!said) return give_up(options.operation, said.error());
  options.json ? print_json(*said) : print_nodes(*said);
  return exit_done;
}

}  // namespace bv::tools
