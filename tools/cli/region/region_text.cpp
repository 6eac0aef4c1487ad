#include "tools/cli/region/region_text.hpp"

#include <fmt/format.h>

#include <boost/json.hpp>

#include "tools/cli/admin/answers.hpp"

namespace bv::tools {
namespace {

const boost::json::array& region_list(const boost::json::object& object, std::string_view key) {
  static const boost::json::array empty;
  const auto* const found = object.if_contains(key);
  return found != nullptr && found->is_array() ? found->get_array() : empty;
}

std::string region_node_state(const boost::json::value& node) {
  if (region_field(node, "/missing") == "true") return "missing";
  if (region_field(node, "/silent") == "true") return "silent";
  if (region_field(node, "/role") == "follower") return region_field(node, "/followState");
  return region_field(node, "/ready") == "true" ? "ready" : "not_ready";
}

void print_last_promotion(const boost::json::value& promotion) {
  const bool planned = region_field(promotion, "/planned") == "true";
  fmt::print("{} became the primary at {}, in epoch {}, by a {}.\n", region_field(promotion, "/region"),
             region_field(promotion, "/at"), region_field(promotion, "/epoch"),
             planned ? "planned switch that lost nothing" : "forced promotion");
  if (const auto cut_time = region_field(promotion, "/cut"); !planned && !cut_time.empty())
    fmt::print("Its history has all commands up to {}.\n", cut_time);
}

void print_last_rejoin(const boost::json::value& rejoin) {
  const auto file = region_field(rejoin, "/file");
  if (rejoin.as_object().contains("missingShards"))
    fmt::print("This node held only some shards. The other nodes list the lost commands of the rest.\n");
  if (file.empty()) return fmt::print("This node rejoined at {} and lost nothing.\n", region_field(rejoin, "/at"));
  fmt::print(
      "This node rejoined at {}. It had {} commands after the cut; {} of them are merged into the new history.\n",
      region_field(rejoin, "/at"), region_field(rejoin, "/lostCommands"), region_field(rejoin, "/mergedCommands"));
  fmt::print("They are listed in {}\n", file);
  if (file.ends_with(".encrypted")) fmt::print("Read it with `bv admin decrypt`.\n");
  if (region_field(rejoin, "/complete") == "false")
    fmt::print("The node had not caught up with its cluster, so compare the list with those of the other nodes.\n");
}

}  // namespace

std::string region_field(const boost::json::value& object, const std::string& pointer) {
  boost::system::error_code missing;
  const auto* const found = object.find_pointer(pointer, missing);
  if (found == nullptr) return {};
  return found->is_string() ? std::string(found->get_string()) : serialize(*found);
}

std::vector<std::string> region_problems(const boost::json::object& status) {
  std::vector<std::string> problems;
  const auto own_region = region_field(status, "/self/region");
  bool reaches_other = false;
  for (const auto& node : region_list(status, "nodes")) {
    const auto name = region_field(node, "/name"), state = region_node_state(node);
    const auto reason = region_field(node, "/followProblem/message");
    reaches_other =
        reaches_other || (region_field(node, "/region") != own_region && region_field(node, "/silent") != "true");
    if (state == "missing")
      problems.push_back(name + " is missing: it is down, or this node cannot reach it");
    else if (region_field(node, "/role") == "fenced")
      problems.push_back(name + " is fenced: it rejects writes until a switch or `bv region rejoin` has finished");
    else if (state != "ready" && state != "following")
      problems.push_back(fmt::format("{} is in the state {}{}{}", name, state, reason.empty() ? "" : ": ", reason));
  }
  if (!reaches_other) problems.emplace_back("no node of the other region is reachable");
  if (const auto obstacle = region_field(status, "/promotionObstacle/message"); !obstacle.empty())
    problems.push_back("the follower cannot be promoted: " + obstacle);
  for (const auto& link : region_list(status, "rejected")) {
    const auto name = region_field(link, "/name");
    problems.push_back(fmt::format("the link to {} was rejected: {} ({})", name.empty() ? "a node" : name,
                                   region_field(link, "/reason/message"), region_field(link, "/reason/code")));
  }
  return problems;
}

void print_region_status(const boost::json::object& status) {
  std::vector<std::vector<std::string>> rows{{"NODE", "ROLE", "STATE", "EPOCH", "LAG", "READS FROM"}};
  for (const auto& node : region_list(status, "nodes")) {
    const auto lag_ms = region_field(node, "/role") == "follower" ? region_field(node, "/lagMs") : std::string();
    rows.push_back({region_field(node, "/name") + (region_field(node, "/self") == "true" ? " (asked)" : ""),
                    region_field(node, "/role"), region_node_state(node), region_field(node, "/epoch"),
                    lag_ms.empty() ? "" : lag_ms + " ms", region_field(node, "/source")});
  }
  print_table(rows);
  if (const auto* const promotion = status.if_contains("lastPromotion")) print_last_promotion(*promotion);
  if (const auto* const rejoin = status.if_contains("lastRejoin")) print_last_rejoin(*rejoin);
  if (const auto* const reseed = status.if_contains("lastReseed"))
    fmt::print(
        "This node was behind the primary's retention, and was reseeded. It lacks expired events from {} to {}.\n",
        region_field(*reseed, "/from"), region_field(*reseed, "/until"));
  if (const auto pending = region_field(status, "/outboxPending"); !pending.empty() && pending != "0")
    fmt::print("{} chat or feed writes wait for the primary.\n", pending);
  if (const auto* const operation = status.if_contains("operation")) {
    const auto kind = region_field(*operation, "/kind"), state = region_field(*operation, "/state");
    if (state == "running") fmt::print("The {} is running: {}.\n", kind, region_field(*operation, "/detail"));
    if (state == "failed") fmt::print("The last {} failed: {}.\n", kind, region_field(*operation, "/failure/message"));
  }
  for (const auto& problem : region_problems(status)) fmt::print("problem: {}\n", problem);
}

void print_region_plan(const boost::json::object& plan) {
  fmt::print("Nothing was changed. The {} would do this:\n", region_field(plan, "/kind"));
  fmt::print("{}", region_steps(plan));
}

std::string region_steps(const boost::json::object& plan) {
  std::string lines;
  int number = 0;
  for (const auto& step : region_list(plan, "steps"))
    lines += fmt::format("{}. {}\n", ++number, region_field(step, ""));
  return lines;
}

void print_region_outcome(const std::string& kind, const boost::json::object& status) {
  const bool rejoins = kind == "rejoin" || kind == "reseed";
  const auto* const promotion = status.if_contains("lastPromotion");
  const auto* const rejoin = status.if_contains("lastRejoin");
  if (!rejoins && promotion != nullptr) print_last_promotion(*promotion);
  if (kind == "promote" && region_field(status, "/lastPromotion/planned") == "false")
    fmt::print(
        "Payments are held until they are reconciled, if the wallet is on: see GET /api/bv/payment-holds/main.\n");
  if (kind == "rejoin" && rejoin != nullptr) print_last_rejoin(*rejoin);
  fmt::print("{} has the role {}.\n", region_field(status, "/self/name"), region_field(status, "/self/role"));
}

}  // namespace bv::tools
