#include "tools/server/node/operations/cluster_operations.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <future>
#include <utility>

#include "tools/server/node/cluster/cluster_progress.hpp"
#include "tools/server/node/cluster/cluster_report.hpp"
#include "tools/server/node/cluster/cluster_start.hpp"
#include "tools/server/node/cluster/placement_report.hpp"
#include "tools/server/node/cluster/replica_setting.hpp"
#include "tools/server/node/operations/bad_arguments.hpp"
#include "tools/server/node/placement/placement_meter.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;
namespace members = runtime::members;

using namespace std::chrono_literals;
using runtime::cluster_status;
using state = members::state;

/// A node with other applications keeps its health, because a rolling restart that changes them must go on.
json::object survey_report(const runtime::node& node, const app_agreement& apps, const cluster_settings& settings) {
  const auto seen = placement_meter::survey(node);
  auto report = cluster_report(seen);
  for (const auto& line : replica_warnings(settings, *seen.cluster.members))
    report.at("warnings").as_array().emplace_back(line);
  report["redundancy"] = json::value_from(describe_redundancy(seen.cluster.members->state));
  for (const auto& line : apps.problems()) report.at("problems").as_array().emplace_back(line);
  return report;
}

// --- What is asked of it -----------------------------------------------------------------------------------------

struct arguments {
  std::string name, with, copies;
  std::uint16_t shard = 0, count = 0;
  bool has_shard = false, fewer_replicas = false, alive = false, wait = true, confirmed = false, by_size = false;
};

result<arguments> read_arguments(const json::object& from, std::string_view takes) {
  arguments read;
  for (const auto& [key, value] : from) {
    if (key != "wait" && takes.find(std::string(key)) == takes.npos)
      return bad_arguments("the operation takes " + std::string(takes.empty() ? "no arguments" : takes),
                           std::string(key));
    if (key == "name" && value.is_string())
      read.name = value.as_string();
    else if (key == "with" && value.is_string())
      read.with = value.as_string();
    else if (key == "copies" && (value == "all" || value == "replicas"))
      read.copies = value.as_string();
    else if (key == "confirmed" && value.is_bool())
      read.confirmed = value.as_bool();
    else if (key == "shard" && value.is_int64() && value.as_int64() >= 0 && value.as_int64() <= UINT16_MAX)
      read.has_shard = true, read.shard = static_cast<std::uint16_t>(value.as_int64());
    else if (key == "count" && value.is_int64() && value.as_int64() >= 0 && value.as_int64() <= UINT16_MAX)
      read.count = static_cast<std::uint16_t>(value.as_int64());
    else if (key == "fewer_replicas" && value.is_bool())
      read.fewer_replicas = value.as_bool();
    else if (key == "by_size" && value.is_bool())
      read.by_size = value.as_bool();
    else if (key == "alive" && value.is_bool())
      read.alive = value.as_bool();
    else if (key == "wait" && value.is_bool())
      read.wait = value.as_bool();
    else
      return bad_arguments("the value has the wrong type", std::string(key));
  }
  if (takes.find("name") != takes.npos && read.name.empty()) return bad_arguments("specify the node", "name");
  if (takes.find("shard") != takes.npos && !read.has_shard) return bad_arguments("specify the shard", "shard");
  if (takes.find("count") != takes.npos && read.count == 0) return bad_arguments("specify the replicas", "count");
  if (takes.find("copies") != takes.npos && read.copies.empty())
    return bad_arguments("specify all or replicas", "copies");
  return read;
}

result<members::join> waiting_node(const cluster_status& seen, const std::string& name) {
  const auto found = std::ranges::find(seen.waiting, name, &runtime::node_hello::name);
  if (found != seen.waiting.end() && found->feature_level < seen.feature_level)
    return failure(error_kind::conflict, "feature_level_too_low",
                   "node " + name + " could not read the cluster's log: start a newer version on it", "name");
  if (found != seen.waiting.end())
    return members::join{{found->node.value, found->name, found->address, found->feature_level}, found->zone};
  std::string others;
  for (const auto& one : seen.waiting) others += (others.empty() ? "" : ", ") + one.name;
  return failure(error_kind::not_found, "not_waiting",
                 "no node " + name + " is waiting to join (" +
                     (others.empty() ? "none is waiting" : others + " waiting") +
                     "): start it with an empty data directory and this cluster's nodes as its seeds",
                 "name");
}

/// Somebody may have copied the config of a node that is well. Who names both of them means it.
result<void> check_gone(const arguments& asked, const cluster_status& seen) {
  const auto* const old = members::find(seen.members->state, asked.name);
  const auto peer = std::ranges::find(seen.nodes, runtime::node_id{old ? old->id : 0}, &runtime::peer_status::node);
  if (asked.alive || !asked.with.empty() || peer == seen.nodes.end() || !peer->lives) return {};
  return failure(error_kind::conflict, "node_alive",
                 "node " + asked.name + " is alive at " + peer->address +
                     ": give the waiting node another [node] id and join it, or pass --alive to replace the live node",
                 "name");
}

/// The placement may give votes to any member, or leave a shard with only its vote.
result<void> check_members_healthy(const cluster_status& seen) {
  for (const auto& peer : seen.nodes)
    if (const auto health = health_of(peer); !health.trouble.empty() && health.word != "handler_unavailable")
      return failure(error_kind::conflict, "node_unhealthy",
                     "repair, replace or remove node " + peer.name + " first: it " + health.trouble);
  return {};
}

bool settled(const state& now) { return !now.shards.empty() && members::unsettled(now) == 0 && !now.balancing; }

result<members::command> rebalance_by_size(const placement_survey& seen) {
  const auto& now = seen.cluster.members->state;
  if (!now.partial) return bad_arguments("every node stores all shards; see `bv admin copies`", "by_size");
  BV_TRY(check_members_healthy(seen.cluster));
  members::rebalance cmd;
  for (std::size_t i = 0; i < now.shards.size(); ++i)
    if (const auto load = seen.load_of(i)) cmd.shard_bytes.push_back(load->log_bytes);
  if (settled(now) && cmd.shard_bytes.size() == now.shards.size()) return cmd;
  return failure(error_kind::conflict, "placement_changing",
                 "shards are still moving: wait for them with `bv admin rebalance`, then repeat the command");
}

bool leads_nothing(const cluster_status& seen, const std::string& name) {
  const auto* const who = members::find(seen.members->state, name);
  return !who || std::ranges::none_of(seen.shards, [&](const auto& one) { return one.leader.value == who->id; });
}

/// One thing that can be asked, and when it is done.
struct change {
  std::string_view name, takes;
  result<members::command> (*command)(const arguments& asked, const cluster_status& seen);
  bool (*done)(const arguments& asked, const cluster_status& seen);
};

constexpr change changes[] = {
    {"join", "name",
     [](const arguments& asked, const cluster_status& seen) -> result<members::command> {
       return waiting_node(seen, asked.name);
     },
     [](const arguments&, const cluster_status& seen) { return settled(seen.members->state); }},
    {"replace", "name, with, alive",
     [](const arguments& asked, const cluster_status& seen) -> result<members::command> {
       BV_ASSIGN(auto who, waiting_node(seen, asked.with.empty() ? asked.name : asked.with));
       BV_TRY(check_gone(asked, seen));
       BV_TRY(check_not_last_copy(seen, asked.name));
       return members::replace{asked.name, std::move(who.node), std::move(who.zone)};
     },
     [](const arguments&, const cluster_status& seen) {
       return settled(seen.members->state) && std::ranges::none_of(seen.members->state.nodes, [](const auto& one) {
                return one.standing >= members::standing::leaving;
              });
     }},
    {"drain", "name",
     [](const arguments& asked, const cluster_status& seen) -> result<members::command> {
       BV_TRY(check_not_last_copy(seen, asked.name));
       return members::drain{asked.name};
     },
     [](const arguments& asked, const cluster_status& seen) {
       return settled(seen.members->state) && leads_nothing(seen, asked.name);
     }},
    {"resume", "name",
     [](const arguments& asked, const cluster_status&) -> result<members::command> {
       return members::resume{asked.name};
     },
     [](const arguments&, const cluster_status& seen) { return settled(seen.members->state); }},
    {"remove", "name, fewer_replicas",
     [](const arguments& asked, const cluster_status& seen) -> result<members::command> {
       BV_TRY(check_not_last_copy(seen, asked.name));
       return members::remove{asked.name, asked.fewer_replicas};
     },
     [](const arguments& asked, const cluster_status& seen) {
       return settled(seen.members->state) && !members::find(seen.members->state, asked.name);
     }},
    {"rebalance", "by_size",
     [](const arguments&, const cluster_status&) -> result<members::command> { return members::rebalance{}; },
     [](const arguments&, const cluster_status& seen) { return settled(seen.members->state); }},
    {"replicas", "count, fewer_replicas",
     [](const arguments& asked, const cluster_status& seen) -> result<members::command> {
       if (asked.count != seen.members->state.replicas) {
         BV_TRY(check_members_healthy(seen));
         // The aggregate's own rejection would be retried until the deadline.
         if (seen.members->version > 0) BV_TRY(members::check_supports_replica_changes(seen.members->state));
       }
       return members::set_replicas{asked.count, asked.fewer_replicas};
     },
     [](const arguments&, const cluster_status& seen) { return settled(seen.members->state); }},
    {"copies", "copies, confirmed",
     [](const arguments& asked, const cluster_status& seen) -> result<members::command> {
       const members::set_copies cmd{asked.copies == "replicas"};
       if (cmd.partial == seen.members->state.partial) return cmd;
       BV_TRY(members::check_supports_partial_copies(seen.members->state));
       if (cmd.partial) BV_TRY(check_members_healthy(seen));
       return cmd;
     },
     [](const arguments&, const cluster_status& seen) { return settled(seen.members->state); }},
    {"transfer", "shard, name",
     [](const arguments& asked, const cluster_status&) -> result<members::command> {
       return members::prefer{asked.shard, asked.name};
     },
     [](const arguments& asked, const cluster_status& seen) {
       const auto* const who = members::find(seen.members->state, asked.name);
       return who && asked.shard < seen.shards.size() && seen.shards[asked.shard].leader.value == who->id;
     }},
};

class change_operation final : public admin::operation {
 public:
  change_operation(runtime::node& of, const app_agreement& apps, cluster_settings settings, const change& what,
                   bool is_follower)
      : of_(of), apps_(apps), settings_(std::move(settings)), what_(what), is_follower_(is_follower) {}

  std::string_view name() const override { return what_.name; }
  bool alone() const override { return false; }

  result<json::object> run(const json::object& given, const admin::running& now) override {
    BV_ASSIGN(const auto asked, read_arguments(given, what_.takes));
    // The checks need the members, which a node that has just started does not know yet.
    static_cast<void>(of_.members()->wait([](const auto& view) { return view.version > 0; }, now.stop, 10s));
    const auto seen = placement_meter::survey(of_);
    BV_ASSIGN(const auto command, asked.by_size ? rebalance_by_size(seen) : what_.command(asked, seen.cluster));
    BV_ASSIGN(const auto planned, plan(command, seen));
    if (planned.partial && !seen.cluster.members->state.partial) {
      BV_TRY(check_can_drop_copies(seen));
      if (!asked.confirmed)
        return json::object{{"needs_confirmation", true},
                            {"redundancy", json::value_from(describe_redundancy(planned))}};
    }
    BV_ASSIGN(const auto version, ask(command, now));
    const auto is_named = [&](const auto& peer) { return peer.self && peer.name == asked.name; };
    const bool removes_self =
        (what_.name == "remove" || what_.name == "replace") && std::ranges::any_of(seen.cluster.nodes, is_named);
    if (asked.wait) BV_TRY(wait_until_done(asked, version, removes_self, now));
    auto report = survey_report(of_, apps_, settings_);
    if (asked.wait && removes_self) report["removed"] = asked.name;
    return report;
  }

 private:
  /// How often an operator hears how far it is.
  static constexpr auto between_words = 500ms;
  /// Operators change a cluster when something is wrong with it: its leader may just have gone.
  static constexpr auto patience = 30s;

  /// How often it is looked whether anything moves.
  static constexpr auto between_surveys = 1s;

  /// The state that the command leads to. If this node's view rejects the command, the leader decides.
  result<state> plan(const members::command& command, const placement_survey& seen) const {
    const auto& current = seen.cluster.members->state;
    if (!current.partial && !std::holds_alternative<members::set_copies>(command)) return current;
    const auto key = members::key();
    auto planned = members::forecast(current, command, {{}, key, 0, {}, {}, 0, of_.known()}).value_or(current);
    BV_TRY(check_room(seen, planned));
    return planned;
  }

  result<void> check_can_drop_copies(const placement_survey& seen) const {
    if (is_follower_)
      return failure(error_kind::conflict, "region_read_only", "the nodes of a follower region keep all shards");
    for (const auto& peer : seen.cluster.nodes)
      if (const auto* const facts = seen.facts_of(peer.node.value); facts && facts->format < 2)
        return failure(error_kind::conflict, "format_too_old",
                       "node " + peer.name + " cannot drop copies: remove its [storage] format, and restart it");
    return {};
  }

  /// What is done is what the log says, once it has come here. Where shards move, the nodes must also have them.
  result<void> wait_until_done(const arguments& asked, std::uint64_t version, bool removes_self,
                               const admin::running& now) {
    cluster_progress progress;
    json::array moves;
    auto next_survey = std::chrono::steady_clock::now();
    while (true) {
      // A removed node gets no more of the log. It learns the outcome when the others reject its links.
      if (const auto health = of_.health(); removes_self && !health && health.error().code == "not_a_member") return {};
      const auto seen = of_.cluster();
      const bool is_placed = seen.members->version >= version && what_.done(asked, seen);
      const bool moves_shards = what_.name == "copies" || (seen.members->state.partial && what_.name != "transfer");
      if (is_placed && !moves_shards) return {};
      if (is_placed || std::chrono::steady_clock::now() >= next_survey) {
        const auto surveyed = placement_meter::survey(of_);
        if (is_placed && are_copies_in_place(surveyed)) return {};
        if (progress.stuck(surveyed.cluster, std::chrono::steady_clock::now())) return failure(stuck(surveyed));
        moves = moves_report(surveyed);
        next_survey = std::chrono::steady_clock::now() + between_surveys;
      }
      BV_TRY(wait(seen, now, moves));
    }
  }

  static error stuck(const placement_survey& seen) {
    const auto& now = seen.cluster.members->state;
    std::string why;
    const auto report = cluster_report(seen);
    for (const auto* const list : {"problems", "warnings"})
      for (const auto& one : report.at(list).as_array()) why += "; " + std::string(one.as_string());
    return {error_kind::timeout, "no_progress",
            "no progress for " + std::to_string(cluster_progress::patience.count()) + " s, and " +
                std::to_string(now.shards.size() - members::unsettled(now)) + " of " +
                std::to_string(now.shards.size()) + " shards are settled" + why +
                ". The change continues in the background; check it with `bv admin nodes`"};
  }

  /// Until the members change, or the next word is due.
  result<void> wait(const cluster_status& seen, const admin::running& now, const json::array& moves = {}) {
    if (now.stop.stop_requested())
      return failure(error_kind::unavailable, "cancelled",
                     "the request was cancelled; the change continues in the background");
    now.progress({{"settled", seen.members->state.shards.size() - members::unsettled(seen.members->state)},
                  {"shards", seen.members->state.shards.size()},
                  {"moves", moves}});
    const auto known = seen.members->version;
    static_cast<void>(
        of_.members()->wait([known](const auto& view) { return view.version > known; }, now.stop, between_words));
    return {};
  }

  /// Again, under the same id, as long as nobody can be reached who would say no.
  result<std::uint64_t> ask(const members::command& what, const admin::running& now) {
    const auto id = "operator/" + std::to_string(fresh_number());
    for (const auto until = std::chrono::steady_clock::now() + patience;;) {
      const auto said = ask_once(what, id);
      if (said) return said->version;
      const auto why = said.error().kind;
      const bool later = why == error_kind::unavailable || why == error_kind::timeout || why == error_kind::overloaded;
      const bool is_late = std::chrono::steady_clock::now() > until;
      if (is_late && said.error().code == "no_leader")
        return failure(why, "no_leader",
                       "the membership cannot change without a majority of the voters. Start the missing nodes; if "
                       "they are lost, run `bv admin backup --as-is` here, and restore the cluster from that");
      if (!later || is_late) return failure(said.error());
      BV_TRY(wait(of_.cluster(), now));
    }
  }

  result<runtime::receipt> ask_once(const members::command& what, const std::string& id) {
    const auto answered = std::make_shared<std::promise<result<runtime::receipt>>>();
    of_.entities().ask({.entity = members::key(),
                        .command = members::contract::encode(what),
                        .command_id = id,
                        .from = {.principal = "operator", .source = runtime::origin::operators_socket},
                        .deadline = {},
                        .expected_version = {}},
                       [answered](result<runtime::receipt> said) { answered->set_value(std::move(said)); });
    auto said = answered->get_future();
    if (said.wait_for(patience) == std::future_status::ready) return said.get();
    return failure(error_kind::timeout, "answer_timeout",
                   "no response in time; the change may have been applied: check with `bv admin nodes`");
  }

  runtime::node& of_;
  const app_agreement& apps_;
  const cluster_settings settings_;
  const change& what_;
  const bool is_follower_;
};

class cluster_operation final : public admin::operation {
 public:
  cluster_operation(const runtime::node& of, const app_agreement& apps, cluster_settings settings)
      : of_(of), apps_(apps), settings_(std::move(settings)) {}
  std::string_view name() const override { return "cluster"; }
  bool alone() const override { return false; }
  result<json::object> run(const json::object& given, const admin::running&) override {
    if (!given.empty()) return bad_arguments("the operation takes no arguments", std::string(given.begin()->key()));
    return survey_report(of_, apps_, settings_);
  }

 private:
  const runtime::node& of_;
  const app_agreement& apps_;
  const cluster_settings settings_;
};

}  // namespace

std::vector<std::unique_ptr<admin::operation>> make_cluster_operations(runtime::node& of, const app_agreement& apps,
                                                                       const cluster_settings& settings,
                                                                       bool is_follower) {
  std::vector<std::unique_ptr<admin::operation>> all;
  all.push_back(std::make_unique<cluster_operation>(of, apps, settings));
  for (const auto& what : changes)
    all.push_back(std::make_unique<change_operation>(of, apps, settings, what, is_follower));
  return all;
}

}  // namespace bv::tools
