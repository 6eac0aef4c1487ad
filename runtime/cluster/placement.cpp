// Where the shards of a cluster are. What is placed are votes and leaderships; in a partial cluster, a shard's data
// follows its votes (ADR 0066). next_repair() and next_balance() each give one step, and taking steps until there is
// none ends: a repair leaves a shard that needs none, and a balancing step makes the sum of squares of the shares
// smaller, without making any shard's zones less even.

#include "runtime/cluster/placement.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <string_view>
#include <utility>

#include "base/assert.hpp"

namespace bv::runtime {
namespace {

using members::standing;

using share_by_node = std::map<std::uint64_t, std::size_t>;
using ids = std::vector<std::uint64_t>;
using node_pair = std::pair<std::uint64_t, std::uint64_t>;

bool contains(const ids& all, std::uint64_t one) { return std::ranges::find(all, one) != all.end(); }

ids standing_so(const members::state& now, standing how) {
  ids all;
  for (const auto& one : now.nodes)
    if (one.standing == how) all.push_back(one.id);
  return all;
}

/// Who may vote: the active nodes, and, if they are too few, others that are not leaving.
ids eligible(const members::state& now) {
  auto all = standing_so(now, standing::active);
  for (const auto how : {standing::draining, standing::lost})
    for (const auto one : standing_so(now, how))
      if (all.size() < now.replicas) all.push_back(one);
  return all;
}

void put_first(ids& voters, std::uint64_t leader) {
  const auto at = std::ranges::find(voters, leader);
  std::rotate(voters.begin(), at, at + 1);
}

/// Finds the next step for one state.
class placement_planner {
 public:
  explicit placement_planner(const members::state& now)
      : now_(now), active_(standing_so(now, standing::active)), eligible_(eligible(now)) {
    for (const auto& member : now.nodes) {
      votes_[member.id] = leads_[member.id] = 0;
      if (!member.zone.empty()) zones_[member.id] = member.zone;
    }
    for (const auto& shard : now.shards) {
      for (const auto voter : shard.voters) ++votes_[voter];
      if (!shard.voters.empty()) ++leads_[shard.voters.front()];
    }
  }

  [[nodiscard]] std::optional<placement> repair(bool more) const {
    for (std::size_t i = 0; i < now_.shards.size(); ++i) {
      const auto& shard = now_.shards[i];
      const bool possible = std::ranges::all_of(shard.voters, [&](auto id) { return contains(eligible_, id); });
      if (shard.settled ? !more : possible) continue;
      if (auto voters = repaired(shard); voters != shard.voters) return placed_at(i, std::move(voters));
    }
    return std::nullopt;
  }

  [[nodiscard]] std::optional<placement> balance() const {
    for (const auto& [high, low] : uneven_pairs(votes_)) {
      if (auto step = move_vote(high, low)) return step;
      // A step between two other nodes might have to be undone, so this waits for the shard.
      const auto is_candidate = [&, from = high, to = low](const members::place& shard) {
        return can_move(shard, from, to);
      };
      if (now_.partial && std::ranges::any_of(now_.shards, is_candidate)) return std::nullopt;
    }
    for (const auto& [high, low] : uneven_pairs(leads_))
      if (auto step = move_lead(high, low)) return step;
    return now_.partial && std::ranges::all_of(now_.shards, &members::place::settled) ? pass_lead_on() : std::nullopt;
  }

  /// One or two steps, for the fullest node that an exchange relieves enough.
  [[nodiscard]] std::vector<placement> exchange(const std::vector<std::uint64_t>& shard_bytes) const {
    share_by_node stored;
    for (std::size_t i = 0; i < now_.shards.size(); ++i)
      for (const auto voter : now_.shards[i].voters) stored[voter] += shard_bytes[i];
    auto by_size = active_;
    std::ranges::stable_sort(by_size, std::greater{}, [&](std::uint64_t id) { return stored[id]; });
    for (const auto high : by_size) {
      std::vector<placement> best;
      auto best_gain = stored[high] / exchange_gain_divisor;
      for (const auto low : by_size) {
        if (stored[low] >= stored[high]) continue;
        const auto gap = stored[high] - stored[low];
        auto returned = movable(low, high);
        if (votes_.at(high) > votes_.at(low)) returned.insert(returned.begin(), no_shard);
        for (const auto large : movable(high, low))
          for (const auto small : returned) {
            const auto moved =
                shard_bytes[large] - std::min(shard_bytes[large], small == no_shard ? 0 : shard_bytes[small]);
            const auto gain = std::min(moved, gap - std::min(gap, moved));
            if (gain <= best_gain) continue;
            best_gain = gain;
            best = {with_voter_replaced(large, high, low)};
            if (small != no_shard) best.push_back(with_voter_replaced(small, low, high));
          }
      }
      if (!best.empty()) return best;
    }
    return {};
  }

 private:
  /// Sizes are estimates, so an exchange must reduce a node's bytes by more than 2 %.
  static constexpr std::size_t exchange_gain_divisor = 50;
  static constexpr std::size_t no_shard = ~std::size_t{0};

  [[nodiscard]] std::vector<std::size_t> movable(std::uint64_t from, std::uint64_t to) const {
    std::vector<std::size_t> shards;
    for (std::size_t i = 0; i < now_.shards.size(); ++i)
      if (now_.shards[i].settled && can_move(now_.shards[i], from, to)) shards.push_back(i);
    return shards;
  }

  [[nodiscard]] placement with_voter_replaced(std::size_t shard, std::uint64_t from, std::uint64_t to) const {
    auto step = placed_at(shard, now_.shards[shard].voters);
    std::ranges::replace(step.voters, from, to);
    return step;
  }

  static placement placed_at(std::size_t shard, ids voters) {
    return {static_cast<std::uint16_t>(shard), std::move(voters)};
  }

  /// The voters in the zone of `node`, other than itself and `ignored`.
  [[nodiscard]] std::size_t neighbours(const ids& voters, std::uint64_t node, std::uint64_t ignored = 0) const {
    const auto zone = zones_.find(node);
    if (zone == zones_.end()) return 0;
    return static_cast<std::size_t>(std::ranges::count_if(voters, [&](std::uint64_t id) {
      const auto other = zones_.find(id);
      return id != node && id != ignored && other != zones_.end() && other->second == zone->second;
    }));
  }

  /// The eligible node in the emptiest zone with the fewest votes; the first of equals. 0 if all are voters.
  [[nodiscard]] std::uint64_t best_addition(const ids& voters, std::uint64_t replaced = 0) const {
    const auto rank = [&](std::uint64_t id) { return std::pair(neighbours(voters, id, replaced), votes_.at(id)); };
    std::uint64_t best = 0;
    for (const auto id : eligible_)
      if (!contains(voters, id) && (best == 0 || rank(id) < rank(best))) best = id;
    return best;
  }

  /// The voter in the fullest zone; the last of equals. Its votes count where a later correction would copy a shard.
  [[nodiscard]] std::uint64_t best_removal(const ids& voters) const {
    const auto rank = [&](std::uint64_t id) {
      return std::pair(neighbours(voters, id), now_.partial || !zones_.empty() ? votes_.at(id) : 0);
    };
    return *std::ranges::max_element(voters.rbegin(), voters.rend(), {}, rank);
  }

  /// A shard that waits for a lost node is neither spread nor balanced, because that node's return would undo it.
  [[nodiscard]] ids repaired(const members::place& shard) const {
    auto voters = shard.voters;
    std::erase_if(voters, [&](std::uint64_t id) { return !contains(eligible_, id); });
    const auto wanted = std::min<std::size_t>(now_.replicas, eligible_.size());
    while (voters.size() > wanted) std::erase(voters, best_removal(voters));
    while (voters.size() < wanted) voters.push_back(best_addition(voters));
    if (voters.empty()) return voters;
    while (!zones_.empty() && shard.substitutes.empty()) {
      const auto removed = best_removal(voters), added = best_addition(voters, removed);
      if (added == 0 || neighbours(voters, added, removed) >= neighbours(voters, removed)) break;
      std::ranges::replace(voters, removed, added);
    }
    choose_leader(voters);
    return voters;
  }

  /// An active node leads, if one of them votes: the one that is to lead already, else the one that leads least.
  void choose_leader(ids& voters) const {
    if (contains(active_, voters.front())) return;
    std::uint64_t leader = 0;
    for (const auto id : active_)
      if (contains(voters, id) && (leader == 0 || leads_.at(id) < leads_.at(leader))) leader = id;
    if (leader != 0) put_first(voters, leader);
  }

  /// The active nodes whose shares differ by more than one. If moves copy shards, the widest gap comes first, so that
  /// no node gives away what it would get back later.
  [[nodiscard]] std::vector<node_pair> uneven_pairs(const share_by_node& shares) const {
    std::vector<node_pair> pairs;
    for (const auto high : active_)
      for (const auto low : active_)
        if (shares.at(high) >= shares.at(low) + 2) pairs.emplace_back(high, low);
    std::ranges::sort(pairs);
    const auto gap = [&](const node_pair& nodes) { return shares.at(nodes.first) - shares.at(nodes.second); };
    if (now_.partial) std::ranges::stable_sort(pairs, std::greater{}, gap);
    return pairs;
  }

  [[nodiscard]] bool can_move(const members::place& shard, std::uint64_t from, std::uint64_t to) const {
    const auto& voters = shard.voters;
    return shard.substitutes.empty() && contains(voters, from) && !contains(voters, to) &&
           neighbours(voters, to, from) <= neighbours(voters, from);
  }

  /// In a partial cluster, the leadership moves with the vote if that balances it too.
  [[nodiscard]] std::optional<placement> move_vote(std::uint64_t from, std::uint64_t to) const {
    const bool moves_lead = leads_.at(from) >= leads_.at(to) + 2;
    std::optional<placement> found;
    for (std::size_t i = 0; i < now_.shards.size(); ++i) {
      const auto& shard = now_.shards[i];
      if (!shard.settled || !can_move(shard, from, to)) continue;
      const bool is_best = !now_.partial || (shard.voters.front() == from) == moves_lead;
      if (is_best || !found) found = with_voter_replaced(i, from, to);
      if (is_best) break;
    }
    return found;
  }

  [[nodiscard]] std::optional<placement> move_lead(std::uint64_t from, std::uint64_t to) const {
    for (std::size_t i = 0; i < now_.shards.size(); ++i) {
      const auto& shard = now_.shards[i];
      if (!shard.settled || shard.voters.empty() || shard.voters.front() != from || !contains(shard.voters, to))
        continue;
      auto step = placed_at(i, shard.voters);
      put_first(step.voters, to);
      return step;
    }
    return std::nullopt;
  }

  /// A node may share no shard with those that lead too few. This finds a shortest chain of hand-overs between two such
  /// nodes, and returns its last one. That leaves the shares as even as they were, and the chain shorter.
  [[nodiscard]] std::optional<placement> pass_lead_on() const {
    std::map<std::size_t, ids> givers;  // by the share at the start of their chain
    for (const auto id : active_) givers[leads_.at(id)].push_back(id);
    for (std::size_t length = 1; length < active_.size(); ++length)
      for (auto& [share, reached] : givers)
        for (const auto from : ids(reached))
          for (const auto to : active_) {
            if (leads_.at(to) >= share || contains(reached, to)) continue;
            auto step = move_lead(from, to);
            if (step && leads_.at(to) + 1 < share) return step;
            if (step) reached.push_back(to);
          }
    return std::nullopt;
  }

  const members::state& now_;
  const ids active_, eligible_;
  share_by_node votes_, leads_;
  std::map<std::uint64_t, std::string_view> zones_;  ///< a node without a zone shares it with no other
};

}  // namespace

ids bootstrap_voters(std::uint16_t shard, std::size_t replicas, const ids& nodes) {
  BV_ASSERT(!nodes.empty(), "a cluster is founded by somebody");
  ids voters;
  for (std::size_t i = 0; i < std::min(replicas, nodes.size()); ++i)
    voters.push_back(nodes[(shard + i) % nodes.size()]);
  return voters;
}

replication::configuration bootstrap_members(storage::shard_id shard, const charter& cluster) {
  using replication::server_role;
  ids nodes;
  for (const auto& one : cluster.founders) nodes.push_back(one.node);
  const auto voters = bootstrap_voters(shard.value, cluster.replicas, nodes);
  replication::configuration members;
  for (const auto one : nodes)
    members.servers.push_back({one, contains(voters, one) ? server_role::voter : server_role::learner});
  const auto brings = [&](const replication::server& one) { return one.id == history_founder(cluster, shard).value; };
  const auto elder = std::ranges::find_if(members.servers, brings);
  if (elder == members.servers.end() || elder->role == server_role::voter) return members;
  // Nobody else has the log yet: it votes in the place of the last of the circle.
  std::ranges::find(members.servers, voters.back(), &replication::server::id)->role = server_role::learner;
  elder->role = server_role::voter;
  return members;
}

std::size_t voters_wanted(const members::state& now) {
  return std::min<std::size_t>(now.replicas, eligible(now).size());
}

std::optional<placement> next_repair(const members::state& now, bool more) {
  return placement_planner(now).repair(more);
}

std::optional<placement> next_balance(const members::state& now) { return placement_planner(now).balance(); }

std::vector<placement> balance_sizes(members::state now, const std::vector<std::uint64_t>& shard_bytes) {
  std::vector<placement> steps;
  if (!now.partial || shard_bytes.size() != now.shards.size() ||
      !std::ranges::all_of(now.shards, &members::place::settled))
    return steps;
  while (true) {
    auto next = placement_planner(now).exchange(shard_bytes);
    if (next.empty()) return steps;
    for (auto& step : next) {
      now.shards[step.shard] = {.voters = step.voters, .settled = false};
      steps.push_back(std::move(step));
    }
  }
}

std::vector<members::place> final_places(members::state now) {
  for (auto& shard : now.shards) shard.settled = true;
  while (true) {
    auto step = next_repair(now, true);
    if (!step && now.balancing) step = next_balance(now);
    if (!step) return std::move(now.shards);
    now.shards[step->shard].voters = std::move(step->voters);
  }
}

/// A circle that alternates between the zones needs few corrections.
std::vector<members::place> zoned_places(members::state founded) {
  std::map<std::string_view, std::size_t> zone_sizes;
  std::map<std::pair<std::size_t, std::string_view>, std::uint64_t> by_turn;
  for (const auto& member : founded.nodes) by_turn[{zone_sizes[member.zone]++, member.zone}] = member.id;
  ids circle;
  circle.reserve(by_turn.size());
  for (const auto& [turn, id] : by_turn) circle.push_back(id);
  for (std::size_t i = 0; i < founded.shards.size(); ++i)
    founded.shards[i].voters = bootstrap_voters(static_cast<std::uint16_t>(i), founded.replicas, circle);
  founded.partial = founded.balancing = true;  // for the more thorough balancing
  return final_places(std::move(founded));
}

std::map<std::string, zone_loss> zone_losses(const members::state& now) {
  std::map<std::string, ids> zones;
  for (const auto& member : now.nodes)
    if (!member.zone.empty()) zones[member.zone].push_back(member.id);
  std::map<std::string, zone_loss> losses;
  for (const auto& zone : zones) {
    auto& loss = losses[zone.first];
    for (const auto& shard : now.shards) {
      const auto left = std::ranges::count_if(shard.voters, [&](auto id) { return !contains(zone.second, id); });
      if (2 * left <= std::ssize(shard.voters)) ++loss.without_quorum;
      if (left == 0) ++loss.without_voter;
    }
  }
  return losses;
}

}  // namespace bv::runtime
