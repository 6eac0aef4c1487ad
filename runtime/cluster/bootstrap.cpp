#include "runtime/cluster/bootstrap.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"

namespace bv::runtime {

namespace {

result<void> check_region_role(const charter& cluster, const bootstrap::wishes& wanted) {
  using frames::region_role;
  if (wanted.region_role == region_role::unknown) return {};
  // Older versions do not send their role, but a follower's cluster has one shard.
  const bool is_follower = wanted.region_role == region_role::follower;
  const bool differs = cluster.region_role == region_role::unknown
                           ? cluster.shards != wanted.shards && (is_follower || cluster.shards == 1)
                           : cluster.region_role != wanted.region_role;
  if (!differs) return {};
  const std::string role = is_follower ? "primary" : "follower";
  return failure(error_kind::conflict, "region_mismatch",
                 "this node's region is the " + role + " now; set starts_as = \"" + role + "\", and start it again",
                 "[region] starts_as");
}

}  // namespace

bool founded_by(const charter& cluster, node_id who) {
  return std::ranges::any_of(cluster.founders, [who](const auto& one) { return one.node == who.value; });
}

node_id history_founder(const charter& cluster, storage::shard_id shard) {
  return node_id{cluster.history_term == 0 ? cluster.history
                                           : cluster.founders[shard.value % cluster.founders.size()].node};
}

bootstrap::bootstrap(node_hello self, interconnect& net, const wishes& wanted, note_handler notes)
    : self_(std::move(self)), net_(net), wanted_(wanted), notes_(std::move(notes)) {}

result<void> bootstrap::admit(const node_hello& other) {
  const std::lock_guard lock(mutex_);
  const auto known = met_.find(other.name);
  const bool taken = other.name == self_.name || (known != met_.end() && known->second.node != other.node);
  if (other.node == self_.node || !taken) return {};
  return failure(error_kind::conflict, "name_taken",
                 "two nodes have the name " + other.name + "; [node] id must differ");
}

void bootstrap::on_link_up(const node_hello& to) {
  {
    const std::lock_guard lock(mutex_);
    met_[to.name] = to;
  }
  look();
}

void bootstrap::on_link_down(node_id to) {
  const std::lock_guard lock(mutex_);
  std::erase_if(met_, [to](const auto& one) { return one.second.node == to; });
}

void bootstrap::tick() { look(); }

bootstrap::hellos_by_name bootstrap::seeds_met() const {
  auto seeds = met_;
  std::erase_if(seeds, [this](const auto& entry) { return !net_.dials(entry.second.node); });
  return seeds;
}

void bootstrap::look() {
  std::vector<node_id> ask;
  {
    const std::lock_guard lock(mutex_);
    if (outcome_) return;
    const auto seeds = seeds_met();
    for (const auto& [name, other] : seeds)
      if (other.cluster != 0) ask.push_back(other.node);
    if (self_.has_log && ask.empty()) refuse_other_history(seeds);
    if (outcome_) return;
    if (ask.empty() && wanted_.seeds > 0 && seeds.size() + 1 == wanted_.seeds) found(seeds);
    // The seeds may all have left the cluster. Its members dial a node that they have admitted.
    if (!outcome_ && !self_.has_log && !mutated("only-seeds-asked"))
      for (const auto& [name, other] : met_)
        if (other.cluster != 0 && !seeds.contains(name)) ask.push_back(other.node);
  }
  for (const auto who : ask) net_.send(who, frames::encode(frames::frame{0, frames::ask_charter{self_.node.value}}));
}

result<void> bootstrap::check_parts(const hellos_by_name& seeds) const {
  const auto& own = self_.part;
  const auto differ = [&own](const std::string& problem) {
    return failure(error_kind::conflict, "restore_parts_differ",
                   "this node has part " + own.text() + " of a restore, but " + problem, "[node] data_dir");
  };
  if (wanted_.seeds != own.count)
    return differ("[cluster] seeds must then list exactly " + std::to_string(own.count) + " nodes, including this one");
  std::map<std::uint16_t, std::string> holders{{own.number, self_.name}};
  for (const auto& [name, other] : seeds) {
    if (other.part.count != own.count || other.part.number == 0 || other.part.number > own.count)
      return differ(fmt::format("node {} has no part of {}: stop it, empty its data directory, and restore its part",
                                name, own.count));
    if (other.part.fingerprint != own.fingerprint)
      return differ(
          fmt::format("node {} has a part of another backup or point in time: restore all parts with the "
                      "same --from, --until, --through and --drill",
                      name));
    if (const auto [holder, is_new] = holders.emplace(other.part.number, name); !is_new)
      return differ(fmt::format("nodes {} and {} both have part {}: restore the missing part on one of them",
                                holder->second, name, other.part.text()));
  }
  return {};
}

void bootstrap::refuse_other_history(const hellos_by_name& seeds) {
  if (self_.part.count > 0) {
    if (const auto fit = check_parts(seeds); !fit) outcome_ = failure(fit.error());
    return;
  }
  const auto elder = std::ranges::find_if(seeds, [](const auto& one) { return one.second.has_log; });
  if (elder == seeds.end()) return;
  outcome_ = failure(error_kind::conflict, "histories_differ",
                     "both this node and node " + elder->first +
                         " have a log, but a cluster can start from only one: restore the backup on one node, and "
                         "empty the data directories of the others",
                     "[node] data_dir");
}

/// All seeds are there, and none belongs to a cluster.
void bootstrap::found(const hellos_by_name& seeds) {
  const bool another_begins = std::ranges::any_of(seeds, [](const auto& one) { return one.second.has_log; });
  const bool first = seeds.empty() || self_.name < seeds.begin()->first;
  if (self_.has_log ? self_.part.number > 1 : another_begins || !first) return;
  charter made{.cluster = wanted_.cluster,
               .shards = wanted_.shards,
               .replicas = wanted_.replicas,
               .founders = {},
               .history = self_.has_log ? self_.node.value : 0};
  made.founders.push_back({self_.node.value, self_.name, self_.address});
  for (const auto& [name, other] : seeds) made.founders.push_back({other.node.value, name, other.address});
  std::ranges::sort(made.founders, {}, &founder::name);
  if (self_.part.count > 0) {
    made.history_term = self_.part.term.value;
    for (const auto& [name, other] : seeds) made.history_term = std::max(made.history_term, other.part.term.value);
    std::ranges::sort(made.founders, {}, [&](const founder& member) {
      return (member.name == self_.name ? self_ : seeds.at(member.name)).part.number;
    });
  }
  outcome_ = found_cluster{std::move(made), {}};
}

void bootstrap::on_frame(node_id from, bytes data, frame_credit) {
  frames::frame arrived;
  if (!frames::decode(data, arrived)) return;
  auto* const given = std::get_if<frames::welcome>(&arrived.content);
  if (!given) return;
  // A node that only dialed in may belong to any cluster, so only an operator's admission of this node counts.
  const bool admitted_by_operator = given->admitted && !founded_by(given->charter, self_.node);
  if (!admitted_by_operator && !net_.dials(from)) return;
  const std::lock_guard lock(mutex_);
  if (!outcome_) outcome_ = accept(std::move(*given));
}

std::optional<result<found_cluster>> bootstrap::accept(frames::welcome given) {
  const auto& cluster = given.charter;
  if (const auto fits = check_region_role(cluster, wanted_); !fits) return failure(fits.error());
  // The replicas may have changed since the founding, so a node that joins later takes them from the log.
  if (cluster.shards != wanted_.shards || (founded_by(cluster, self_.node) && cluster.replicas != wanted_.replicas))
    return failure(error_kind::conflict, "cluster_mismatch",
                   "the cluster has " + std::to_string(cluster.shards) + " shards and " +
                       std::to_string(cluster.replicas) + " replicas, but this node's config specifies " +
                       std::to_string(wanted_.shards) + " and " + std::to_string(wanted_.replicas),
                   "[cluster]");
  if (founded_by(cluster, self_.node)) {
    if (self_.has_log && (self_.part.count > 0 ? cluster.history_term == 0 : cluster.history != self_.node.value))
      return failure(error_kind::conflict, "log_not_empty",
                     "this node has its own log, but the cluster was founded without it; empty the data directory",
                     "[node] data_dir");
    return found_cluster{std::move(given.charter), {}};
  }
  if (self_.has_log)
    return failure(
        error_kind::conflict, "not_a_member",
        "the seeds already form a cluster, and this data directory is not a member: to start from a restored backup, "
        "first stop the old cluster permanently and empty the other seeds' data directories",
        "[node] data_dir");
  if (given.admitted) return found_cluster{std::move(given.charter), std::move(given.members)};
  // Nodes may see it differently, and are asked again and again.
  if (const auto [way, is_new] = ways_told_.insert(way_in(given)); is_new)
    notes_({note_level::warning, "this node is not a cluster member and is waiting to be admitted: " + *way});
  return std::nullopt;
}

std::string bootstrap::way_in(const frames::welcome& given) const {
  const auto known = std::ranges::find(given.members, self_.name, &founder::name);
  if (known == given.members.end()) return "on a cluster node, run `bv admin join " + self_.name + "`";
  if (std::ranges::find(given.reached, known->node) == given.reached.end())
    return "on a cluster node, run `bv admin replace " + self_.name +
           "`, because its data directory was lost and recreated";
  return "cluster node " + self_.name + " is alive at " + known->address +
         ", so give this node a different [node] id. To replace the live node instead, run on a cluster node: `bv "
         "admin replace " +
         self_.name + " --alive`";
}

std::optional<result<found_cluster>> bootstrap::outcome() const {
  const std::lock_guard lock(mutex_);
  return outcome_;
}

bool bootstrap::waits_to_be_let_in() const {
  const std::lock_guard lock(mutex_);
  return !ways_told_.empty();
}

std::vector<std::string> bootstrap::missing(std::vector<std::string> addresses) const {
  const std::lock_guard lock(mutex_);
  std::erase_if(addresses, [this](const std::string& one) {
    return one == self_.address ||
           std::ranges::any_of(met_, [&](const auto& other) { return other.second.address == one; });
  });
  return addresses;
}

std::string bootstrap::waits_for() const {
  const std::lock_guard lock(mutex_);
  if (!ways_told_.empty()) return "waiting for an operator to run bv admin join or replace on a cluster node";
  if (wanted_.seeds == 0) return "waiting for a node of the cluster to join";
  const auto seeds = seeds_met();
  std::string met;
  for (const auto& [name, other] : seeds) met += (met.empty() ? "" : ", ") + name;
  return "waiting for the seeds: " + std::to_string(seeds.size()) + " of " +
         std::to_string(std::max<std::size_t>(wanted_.seeds, 1) - 1) + " reached" +
         (met.empty() ? "" : " (" + met + ")");
}

}  // namespace bv::runtime
