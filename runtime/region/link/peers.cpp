#include "runtime/region/link/peers.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/hash.hpp"
#include "base/text/split.hpp"

namespace bv::runtime::region {
namespace {

std::string link_name_of(const standing& node) { return link_name(node.node, node.region); }

/// The same text on both nodes, apart from the order.
problem mismatch_of(const standing& own, const standing& other, std::string_view setting, const std::string& own_value,
                    const std::string& other_value) {
  return {"region_mismatch", std::string(setting) + " is " + other_value + " on " + link_name_of(other) + " and " +
                                 own_value + " on " + link_name_of(own)};
}

/// The first aggregate type of `source` that `reader` lacks, or nothing.
std::string find_missing_type(const standing& reader, const standing& source) {
  if (reader.types == source.types) return {};
  const auto known = split(reader.types, ' ');
  for (const auto& name : split(source.types, ' '))
    if (std::ranges::find(known, name) == known.end()) return name;
  return {};
}

auto decisive_fields(const standing& node) {
  return std::tie(node.role, node.ready, node.epoch, node.record_epoch, node.handover, node.rejoin, node.caught_up,
                  node.follow_state, node.reaches_primary, node.detached, node.final_cut);
}

}  // namespace

node_id link_id(std::string_view name) { return node_id{(hash64(name) >> 1U) | 1U}; }

bool is_news(const standing& before, const standing& now) {
  return decisive_fields(before) != decisive_fields(now) || (now.detached && before.applied != now.applied);
}

std::optional<problem> find_mismatch(const standing& own, const standing& other) {
  if (other.deployment != own.deployment)
    return mismatch_of(own, other, "[region] deployment", own.deployment, other.deployment);
  if (other.shards != own.shards)
    return mismatch_of(own, other, "[cluster] shards", std::to_string(own.shards), std::to_string(other.shards));
  if ((other.region == own.region) == (other.number == own.number)) return std::nullopt;
  auto found = mismatch_of(own, other, "[region] number", std::to_string(own.number), std::to_string(other.number));
  found.message += ", but each region needs one number of its own";
  return found;
}

std::optional<problem> find_conflict(const standing& own, const standing& other) {
  if (own.region == other.region) return std::nullopt;
  if (own.role == role::primary && other.role == role::primary && own.record_epoch == other.record_epoch)
    return problem{"region_two_primaries", link_name_of(own) + " and " + link_name_of(other) +
                                               " both started as the primary; empty the data directories of one "
                                               "region, and start it with starts_as = \"follower\""};
  const auto& reader = own.role == role::follower ? own : other;
  const auto& source = own.role == role::follower ? other : own;
  if (reader.role != role::follower || source.role == role::follower) return std::nullopt;
  if (const auto type = find_missing_type(reader, source); !type.empty())
    return problem{"region_mismatch", link_name_of(reader) + " lacks the primary's aggregate type '" + type +
                                          "'; give it the same program and Lua files"};
  if (reader.feature_level >= source.used_feature_level) return std::nullopt;
  return problem{"feature_level_too_low", link_name_of(reader) + " understands feature level " +
                                              std::to_string(reader.feature_level) + ", but the primary uses level " +
                                              std::to_string(source.used_feature_level) + "; upgrade the follower"};
}

bool may_resume_as_primary(const stored& own, const std::vector<peer>& linked, duration waited) {
  const auto own_epoch = own.record.empty() ? 0 : own.record.back().epoch;
  std::size_t heard = 0, members = 0;
  bool sibling_serves = false;
  for (const auto& [id, name, other, silent, listed] : linked) {
    if (silent) continue;
    if (other.record_epoch > own_epoch) return false;  // its next standing has the record
    if (other.region == own.region) {
      sibling_serves = sibling_serves || (other.role == role::primary && other.ready);
    } else {
      ++heard;
      members = std::max(members, other.members.size());
    }
  }
  return sibling_serves || 2 * heard > members || waited >= linking_wait_max;
}

void reject_second_cluster(const standing& own, peers::snapshot& seen) {
  if (own.role != role::follower) return;
  const auto is_candidate = [&](const peer& other) {
    const auto& heard = other.standing;
    return heard.region != own.region && heard.role != role::follower && heard.cluster != 0 && heard.epoch == own.epoch;
  };
  const auto rank = [&](const peer& other) { return std::pair(other.listed, other.standing.history == own.history); };
  const peer* best = nullptr;
  for (const auto& other : seen.accepted)
    if (is_candidate(other) && other.standing.ready && (!best || rank(other) > rank(*best))) best = &other;
  if (!best) return;
  std::erase_if(seen.accepted, [&, name = best->name, cluster = best->standing.cluster,
                                best_rank = rank(*best)](const peer& other) {
    if (!is_candidate(other) || other.standing.cluster == cluster || rank(other) >= best_rank) return false;
    seen.rejected.push_back({other.name,
                             {second_copy_code, other.name + " runs as a primary outside the cluster of " + name +
                                                    ". Stop the copy; to rehearse a restore, use --drill"}});
    return true;
  });
}

peers::snapshot peers::now() const {
  const auto uptime = calls_.uptime();
  snapshot seen;
  const std::lock_guard lock(mutex_);
  seen.rejected = gate_.rejected(uptime);
  seen.addresses = gate_.encode_addresses();
  seen.linked.reserve(links_.size());
  for (const auto& [id, known] : links_) {
    seen.linked.push_back(id);
    if (known.mismatch)
      seen.rejected.push_back({known.name, *known.mismatch});
    else if (known.last)
      seen.accepted.push_back(
          {id, known.name, *known.last, uptime - known.heard_at > silence_max, gate_.is_listed(known.name)});
  }
  for (const auto& refused : refusals_)
    if (uptime - refused.at < refusal_lifetime) seen.rejected.push_back({{}, refused.reason});
  std::ranges::sort(seen.accepted, {}, &peer::name);
  return seen;
}

result<void> peers::admit(const node_hello& other) {
  if (other.node == link_id(other.name)) return {};
  return failure(error_kind::forbidden, "region_mismatch",
                 "node " + other.name + " uses a cluster link, but this address is [region] listen");
}

result<void> peers::admit_process(const node_hello& other, const peer_process& process) {
  const auto uptime = calls_.uptime();
  const std::lock_guard lock(mutex_);
  const auto linked = links_.find(other.node);
  if (linked == links_.end()) return gate_.admit(other, process, std::nullopt, uptime);
  return gate_.admit(other, process, linked->second.heard_at, uptime);
}

void peers::on_refused(const error& why) {
  if (why.code == "own_address") return;  // the list of nodes includes this one
  if (why.code == "link_exists") return;
  refusal refused{{why.code, why.message}, calls_.uptime()};
  // Unlike in a cluster, a node's ID does not come from its data directory.
  if (why.code == "node_id_taken")
    refused.reason = {"region_mismatch",
                      "two nodes have the same [node] id and [region] name; stop the one that is a copy, or give "
                      "each region a name of its own"};
  const std::lock_guard lock(mutex_);
  std::erase_if(refusals_, [&](const refusal& old) { return old.reason == refused.reason; });
  if (refusals_.size() == refusals_max) refusals_.erase(refusals_.begin());
  refusals_.push_back(refused);
}

void peers::on_link_up(const node_hello& to) {
  const auto uptime = calls_.uptime();
  {
    const std::lock_guard lock(mutex_);
    links_.insert_or_assign(to.node, link{.name = to.name, .heard_at = uptime});
  }
  calls_.changed();
}

void peers::on_link_down(node_id to) {
  {
    const std::lock_guard lock(mutex_);
    links_.erase(to);
  }
  calls_.link_down(to);
  calls_.changed();
}

void peers::on_frame(node_id from, bytes frame, frame_credit credit) {
  if (frame.empty()) return;
  const auto kind = static_cast<channel>(frame.back());
  frame.pop_back();
  if (kind == channel::standing && take_standing(from, frame)) calls_.changed();
  if (kind == channel::log && take_log_frame(from)) calls_.log_frame(from, std::move(frame), std::move(credit));
}

bool peers::take_standing(node_id from, bytes_view payload) {
  standing heard;
  const auto decoded = decode(payload, heard);
  if (decoded && heard.clock_ns != 0) calls_.clock_reading(from, timestamp{heard.clock_ns});
  const auto uptime = calls_.uptime();
  const std::lock_guard lock(mutex_);
  const auto found = links_.find(from);
  if (found == links_.end()) return false;
  auto& known = found->second;
  if (!decoded)
    known.mismatch = problem{"region_mismatch", "its standing cannot be read: " + decoded.error().message};
  else if (link_name_of(heard) != known.name)
    known.mismatch = problem{"region_mismatch", known.name + " calls itself " + link_name_of(heard)};
  else
    known.mismatch = find_mismatch(identity_, heard);
  const bool changed = !known.last || !heard.record.empty() || is_news(*known.last, heard);
  known.last = std::move(heard);
  known.heard_at = uptime;
  return changed;
}

bool peers::take_log_frame(node_id from) {
  const auto uptime = calls_.uptime();
  const std::lock_guard lock(mutex_);
  const auto found = links_.find(from);
  if (found == links_.end() || !found->second.last || found->second.mismatch) return false;
  found->second.heard_at = uptime;
  return true;
}

}  // namespace bv::runtime::region
