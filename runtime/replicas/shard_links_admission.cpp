// Which nodes shard_links admits, and which addresses it dials.
#include <algorithm>
#include <string>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/replicas/shard_links.hpp"

namespace bv::runtime {

result<void> shard_links::admit(const node_hello& other) {
  const auto known = membership_.now();
  // A node without a cluster may ask to join. An earlier release needs a link dialed from here for the response.
  if (other.cluster == 0) {
    dial_too(other);
    return {};
  }
  if (other.cluster != membership_.founded().cluster)
    return failure(error_kind::forbidden, "another_cluster",
                   "node " + other.name + " belongs to another cluster than node " + self().name);
  BV_TRY(features_.admit(other));
  if (const auto* const member = members::find(known->state, other.node.value)) {
    if (member->name != other.name)
      return failure(error_kind::forbidden, "name_changed",
                     "the cluster knows node " + other.name + " as " + member->name +
                         ": the node name of a data directory cannot change");
    if (!mutated("second-copy-admitted")) BV_TRY(admit_one_process(other, *member));
    // It has moved. The members learn a new address from whoever reaches it there.
    member->address != other.address ? dial_too(other) : dial_nowhere_else(other.node);
    return {};
  }
  if (other.members_version > known->version) {
    dial_too(other);
    return {};
  }
  return failure(
      error_kind::forbidden, "not_a_member",
      "node " + other.name + " is not a cluster member, according to node " + self().name + "'s membership list");
}

/// Whoever knows less of the membership than this node lets it in. So
/// who knows that it is a member, and is refused as none, was removed.
void shard_links::on_refused(const error& why) {
  const bool for_ever = why.code == "data_folder_copied" || why.code == "name_changed";
  if (for_ever && on_expelled_ && !ends_.exchange(true)) on_expelled_(why);
  const std::lock_guard lock(mutex_);
  if (why.code == "not_a_member" && was_member_) expelled_ = true;
}

bool shard_links::expelled() const {
  const std::lock_guard lock(mutex_);
  return expelled_;
}

/// A data folder that was copied makes two processes one node, and one of them has to go. Who listens where
/// the members know the node is the one; else who is reached already. The other is told so, and, once it is
/// certain that both live, that it is a copy: until then it may be the node itself, which has moved so
/// quickly that the links to where it was have not ended yet.
result<void> shard_links::admit_one_process(const node_hello& other, const members::node& member) {
  std::string reached_at;
  bool proven = false;
  {
    const std::lock_guard lock(mutex_);
    const auto now = time_.now();
    std::erase_if(rivals_, [&](const auto& entry) { return now - entry.second.rejected_at > rival_hold; });
    const auto known = reached_.find(other.node);
    if (known == reached_.end()) {
      const auto seen = rivals_.find(other.node);
      const bool is_suspected = seen != rivals_.end() && seen->second.address == other.address &&
                                seen->second.heartbeats >= heartbeats_of_suspicion && member.address != other.address;
      if (!is_suspected || mutated("suspected-copy-admitted")) return {};
      return failure(error_kind::conflict, "node_id_taken",
                     "the node at " + other.address + " has run beside node " + other.name +
                         ", so its data directory is probably a copy; stop it, and start the original");
    }
    if (known->second.address == other.address) return {};
    reached_at = known->second.address;
    if (member.address != other.address) {
      auto& seen = rivals_[other.node];
      if (seen.address != other.address) seen = {other.address};
      seen.rejected_at = now;
      // Until it has read the log, this node may not know yet where the other one is.
      proven = seen.heartbeats >= heartbeats_of_proof && self_.members_version > 0;
    }
    std::erase_if(strangers_, [&](const node_hello& one) { return one.node == other.node; });
  }
  if (member.address == other.address) {
    dial_all(membership_.now()->state);
    net_.disconnect(other.node);
    return {};
  }
  return failure(error_kind::conflict, proven ? "data_folder_copied" : "node_id_taken",
                 "node " + other.name + " is alive at " + reached_at + ", but the node at " + other.address +
                     " claims the same identity: its data directory is a copy");
}

void shard_links::dial_too(const node_hello& stranger) {
  {
    const std::lock_guard lock(mutex_);
    const auto known = std::ranges::find(strangers_, stranger.node, &node_hello::node);
    const bool new_address = known == strangers_.end() || known->address != stranger.address;
    if (known != strangers_.end()) strangers_.erase(known);
    if (strangers_.size() == strangers_max) strangers_.erase(strangers_.begin());
    strangers_.push_back(stranger);
    if (!new_address) return;
  }
  dial_all(membership_.now()->state);
}

/// It is where the members know it.
void shard_links::dial_nowhere_else(node_id member) {
  {
    const std::lock_guard lock(mutex_);
    if (std::erase_if(strangers_, [&](const node_hello& one) { return one.node == member; }) == 0) return;
  }
  dial_all(membership_.now()->state);
}

bool shard_links::speaks_with(node_id who) const {
  if (membership_.has(who)) return true;
  const std::lock_guard lock(mutex_);
  const auto known = std::ranges::find(strangers_, who, &node_hello::node);
  return known != strangers_.end() && known->cluster != 0;
}

void shard_links::dial_all(const members::state& cluster) {
  std::vector<std::string> all;
  all.reserve(cluster.nodes.size());
  for (const auto& one : cluster.nodes) all.push_back(one.address);
  {
    const std::lock_guard lock(mutex_);
    // What the config says was true when the cluster began.
    if (membership_.now()->version == 0) all.insert(all.end(), seeds_.begin(), seeds_.end());
    for (const auto& one : strangers_) all.push_back(one.address);
    for (const auto& [who, place] : told_places_) all.push_back(place.address);
  }
  std::ranges::sort(all);
  all.erase(std::ranges::unique(all).begin(), all.end());
  net_.connect(std::move(all));
}

void shard_links::on_members(const membership::view_ptr& now) {
  std::vector<node_id> gone;
  node_hello said;
  {
    const std::lock_guard lock(mutex_);
    self_.members_version = now->version;
    was_member_ = was_member_ || (now->version > 0 && members::find(now->state, self_.node.value) != nullptr);
    said = self_;
    for (const auto& [who, hello] : reached_)
      if (hello.cluster != 0 && hello.members_version <= now->version && !members::find(now->state, who.value))
        gone.push_back(who);
    std::erase_if(strangers_, [&](const node_hello& one) {
      const auto* const member = members::find(now->state, one.node.value);
      return one.cluster != 0 && (member ? member->address == one.address : one.members_version <= now->version);
    });
  }
  if (const auto understood = features_.raise(members::feature_level(now->state)); !understood)
    notes_({note_level::error, understood.error().message});
  net_.announce(said);
  dial_all(now->state);
  for (const auto who : gone) net_.disconnect(who);
}

}  // namespace bv::runtime
