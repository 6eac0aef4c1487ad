#include "tools/cli/admin/cluster_command.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <cmath>
#include <cstdio>
#include <iostream>
#include <map>
#include <string_view>
#include <utility>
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

/// A node that did not respond, or is of an earlier version, reports no sizes.
std::string size_at(const json::object& of, std::string_view key) {
  return of.contains(key) ? size_text(of.at(key).to_number<std::uint64_t>()) : "-";
}

std::uint64_t percent_copied(const json::object& move) {
  return 100 * move.at("batches_copied").to_number<std::uint64_t>() /
         std::max<std::uint64_t>(move.at("batches").to_number<std::uint64_t>(), 1);
}

std::string describe_move(const json::object& move) {
  return "shard " + number_at(move, "shard") + " to " + text_at(move, "to") + ": " +
         std::to_string(percent_copied(move)) + "% of " + size_at(move, "log_bytes") + " (" +
         number_at(move, "batches_copied") + " of " + number_at(move, "batches") + " batches)";
}

void print_moves(const json::object& said) {
  if (const auto* const moves = said.if_contains("moves"))
    for (const auto& move : moves->as_array()) std::printf("copying %s\n", describe_move(move.as_object()).c_str());
}

/// For a node that has not reported what it holds.
std::string placed_shards(const json::object& said, const json::object& node) {
  if (said.at("copies") == "all") return "all (planned)";
  std::string numbers;
  for (const auto& shard : said.at("shards").as_array())
    if (const auto* const voters = shard.as_object().if_contains("voters");
        voters && std::ranges::count(voters->as_array(), node.at("name")) > 0)
      numbers.append(numbers.empty() ? "" : ",").append(number_at(shard.as_object(), "shard"));
  return (numbers.empty() ? "none" : numbers) + " (planned)";
}

void print_stored(const json::object& said) {
  if (!said.contains("copies")) return;
  std::vector<std::vector<std::string>> rows{{"STORED ON", "ZONE", "LOG", "DIRECTORY", "FREE", "SHARDS"}};
  for (const auto& each : said.at("nodes").as_array()) {
    const auto& node = each.as_object();
    auto shards = placed_shards(said, node);
    if (const auto* const held = node.if_contains("held")) {
      shards = json::serialize(*held);
      shards = shards.substr(1, shards.size() - 2);
      if (held->as_array().empty()) shards = "none";
      if (held->as_array().size() == said.at("shards").as_array().size()) shards = "all";
    }
    rows.push_back({text_at(node, "name"), text_at(node, "zone").empty() ? "-" : text_at(node, "zone"),
                    size_at(node, "log_bytes"), size_at(node, "data_bytes"), size_at(node, "free_bytes"), shards});
  }
  std::printf("\n");
  print_table(rows);
  std::printf("\ncopies: %s\n", text_at(said, "copies").c_str());
}

void print_redundancy(const json::object& said, std::FILE* out) {
  for (const auto& line : said.at("redundancy").as_array()) std::fprintf(out, "  - %s\n", line.as_string().c_str());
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
  print_stored(said);
  std::printf("replicas: %s\n", number_at(said, "replicas").c_str());
  std::printf("%s of %zu shards are settled%s\n", number_at(said, "settled").c_str(),
              said.at("shards").as_array().size(),
              said.at("balancing").as_bool() ? "; rebalancing voters and leaders" : "");
  print_moves(said);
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

std::string rate_of(const json::object& shard) {
  if (!shard.contains("events_per_s")) return "-";
  const auto tenths = std::llround(shard.at("events_per_s").to_number<double>() * 10);
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + (shard.at("hot").as_bool() ? " hot" : "");
}

void print_shards(const json::object& said) {
  std::vector<std::vector<std::string>> rows{{"SHARD", "LEADER", "TERM", "VOTERS", "SETTLED", "COMMITTED", "LOG",
                                              "EVENTS/S", "FOLLOWERS (AS THE LEADER SEES THEM)"}};
  for (const auto& each : said.at("shards").as_array()) {
    const auto& one = each.as_object();
    std::string voters;
    if (const auto* const named = one.if_contains("voters"))
      for (const auto& name : named->as_array()) voters += (voters.empty() ? "" : ",") + std::string(name.as_string());
    const auto* const settled = one.if_contains("settled");
    rows.push_back({number_at(one, "shard"), text_at(one, "leader").empty() ? "-" : text_at(one, "leader"),
                    number_at(one, "term"), voters, settled && settled->as_bool() ? "yes" : "no",
                    number_at(one, "committed"), size_at(one, "log_bytes"), rate_of(one), followers_of(one)});
  }
  print_table(rows);
  print_moves(said);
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
  if (!options.copies.empty()) all["copies"] = options.copies;
  if (options.by_size) all["by_size"] = true;
  if (options.yes) all["confirmed"] = true;
  return all;
}

/// Prints a line for each tenth of a shard's copy.
result<json::object> ask_for_change(const cluster_change_options& options) {
  progress_line line(stderr, ::isatty(STDERR_FILENO) != 0);
  std::map<std::string, std::uint64_t> shown_tenths;
  const auto show_progress = [&](const json::object& now) {
    if (options.json) return;
    if (const auto* const moves = now.if_contains("moves"))
      for (const auto& each : moves->as_array()) {
        const auto& move = each.as_object();
        auto& shown = shown_tenths[number_at(move, "shard") + text_at(move, "to")];
        if (const auto tenths = percent_copied(move) / 10; std::exchange(shown, tenths) < tenths)
          line.print_notice("copying " + describe_move(move));
      }
    line.show_count("shards settled", now.at("settled").to_number<std::uint64_t>(),
                    now.at("shards").to_number<std::uint64_t>());
  };
  return ask_cluster(options.node, options.operation, arguments_of(options), show_progress, change_silence_max);
}

int show_copies(const cluster_change_options& options) {
  auto said = ask_cluster(
      options.node, "cluster", {}, [](const json::object&) {}, report_within);
  if (said && !said->contains("copies"))
    said =
        failure(error_kind::conflict, "cluster_upgrading", "the node's version lacks this command: upgrade all nodes");
  if (!said) return give_up("copies", said.error());
  if (options.json) {
    print_json({{"copies", said->at("copies")}, {"redundancy", said->at("redundancy")}});
  } else {
    std::printf("copies: %s\n", text_at(*said, "copies").c_str());
    print_redundancy(*said, stdout);
  }
  return exit_done;
}

bool is_confirmed_on_terminal() {
  if (::isatty(STDIN_FILENO) == 0) return false;
  std::fputs("Drop the other copies? [y/N] ", stderr);
  std::string response;
  return std::getline(std::cin, response) && (response == "y" || response == "yes");
}

/// The node first says what would remain, and changes nothing until that is confirmed.
result<json::object> change_copies(cluster_change_options options) {
  const bool is_confirmed = std::exchange(options.yes, false);
  BV_ASSIGN(auto said, ask_for_change(options));
  if (!said.contains("needs_confirmation")) return said;
  std::fputs("After this change:\n", stderr);
  print_redundancy(said, stderr);
  options.yes = is_confirmed || is_confirmed_on_terminal();
  if (options.yes) return ask_for_change(options);
  if (options.json) print_json(said);
  return failure(error_kind::conflict, "not_confirmed", "nothing was changed: make a backup, and confirm with --yes");
}

}  // namespace

int run_nodes_command(const question_options& options) { return show("nodes", options, print_nodes); }
int run_shards_command(const question_options& options) { return show("shards", options, print_shards); }

int run_cluster_change_command(const cluster_change_options& options) {
  if (options.operation == "copies" && options.copies.empty()) return show_copies(options);
  const auto said = options.operation == "copies" ? change_copies(options) : ask_for_change(options);
  if (!said) return give_up(options.operation, said.error());
  if (options.json)
    print_json(*said);
  else if (said->contains("removed"))
    std::printf("node %s was removed, and exits; run `bv admin nodes` on another one\n",
                text_at(*said, "removed").c_str());
  else
    print_nodes(*said);
  return exit_done;
}

}  // namespace bv::tools
