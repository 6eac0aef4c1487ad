#include "runtime/region/control/record.hpp"

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>

#include "base/assert.hpp"
#include "base/hash.hpp"
#include "base/mutation.hpp"
#include "runtime/mirror/durable_cell.hpp"
#include "runtime/region/link/peers.hpp"
#include "storage/backup/epoch.hpp"

namespace bv::runtime::region {
namespace {

std::string state_checksum(bytes_view message) { return to_hex(hash128(message)); }

/// A total order, so that all nodes end with the same operation. An end is newer than its start.
bool take_newer(operation& own, operation other) {
  const auto rank = [](const operation& of) { return std::tie(of.epoch, of.id, of.state, of.kind, of.node); };
  if (rank(other) <= rank(own)) return false;
  own = std::move(other);
  return true;
}

/// Each node finds out for itself when it has finished its part.
operation restarted(operation heard) {
  if (heard.id != 0) heard.state = operation_state::running;
  heard.failure = {};
  return heard;
}

}  // namespace

result<std::optional<stored>> read_state(durable_cell& cell) {
  BV_ASSIGN(const auto data, cell.read());
  if (!data) return std::nullopt;
  const auto message = bytes_view(*data).substr(0, data->size() - std::min(data->size(), state_checksum({}).size()));
  stored state;
  if (data->ends_with(state_checksum(message)) && decode(message, state)) return state;
  return failure(error_kind::internal, "region_state_corrupt",
                 "the stored region role is corrupt; empty the data directory, and start the node as a new member",
                 "region/" + std::string(state_cell));
}

result<void> write_state(durable_cell& cell, const stored& state) {
  const auto message = encode(state);
  return cell.write(message + state_checksum(message));
}

std::uint64_t record_epoch(const stored& state) { return state.record.empty() ? 0 : state.record.back().epoch; }

bool promoted_here(const stored& state) { return !state.record.empty() && state.record.back().region == state.region; }

std::size_t promotions_pending(const stored& state) {
  return static_cast<std::size_t>(
      std::ranges::count_if(state.record, [&](const promotion& made) { return made.epoch > state.epoch; }));
}

bool handover_open(const stored& state) {
  const auto& handover = state.handover;
  return handover.id != 0 && handover.state == operation_state::running && handover.epoch == record_epoch(state);
}

void append_promotion(stored& state, promotion decided) {
  BV_ASSERT(decided.epoch > record_epoch(state), "a promotion does not start a later epoch");
  // The cursors are most of a promotion's size, and only the new primary needs them.
  if (auto previous = decode_cut(state.record.empty() ? bytes_view() : state.record.back().encoded_cut)) {
    previous->cursors.clear();
    state.record.back().encoded_cut = encode_cut(*previous);
  }
  state.record.push_back(std::move(decided));
}

bool adopt(stored& state, const standing& other) {
  const bool longer = !other.record.empty() && other.record.back().epoch > record_epoch(state);
  if (longer) state.record = other.record;
  // Its operations may belong to an epoch that this node has yet to hear of.
  if (other.record_epoch > record_epoch(state)) return false;
  const auto handover_id = state.handover.id;
  const bool promoted = other.handover.state == operation_state::done && other.handover.epoch < other.record_epoch;
  bool changed = take_newer(state.handover, promoted ? restarted(other.handover) : other.handover) || longer;
  // The cluster may have written since the earlier handover.
  if (state.handover.id != handover_id) state.caught_up = false;
  if (other.region == state.region && take_newer(state.rejoin, restarted(other.rejoin))) changed = true;
  return changed;
}

role role_by_record(const stored& state) {
  if (state.role == role::follower) return role::follower;
  const bool replaced = promotions_pending(state) > 0 && !mutated("higher-epoch-not-fenced");
  return replaced || handover_open(state) ? role::fenced : role::primary;
}

storage::term_number first_term(const promotion& promoted) {
  return storage::term_number{(promoted.epoch << storage::election_bits) + 1};
}

result<log_promotion> kept_history(const stored& state) {
  const auto pending = promotions_pending(state);
  BV_ASSERT(pending > 0, "a history is cut without a promotion");
  const auto first = state.record.end() - static_cast<std::ptrdiff_t>(pending);
  // A later cut is earlier if that follower was promoted before it had caught up.
  BV_ASSIGN(auto cut,
            decode_cut(std::ranges::min_element(first, state.record.end(), {}, &promotion::cut_ns)->encoded_cut));
  return log_promotion{std::move(cut), first_term(*first)};
}

error fenced_error(const stored& state) {
  std::string message = handover_open(state) && promotions_pending(state) == 0
                            ? "this region is handing over to the other one, and accepts no writes"
                            : "this region is no longer the primary, and accepts no writes";
  if (!state.other_url.empty()) message += "; use " + state.other_url;
  constexpr int retry_after_ms = 1000;
  return {error_kind::unavailable, "region_fenced", std::move(message), state.other_url, retry_after_ms};
}

frames::charter make_charter(const frames::charter& members, std::uint16_t shards, role founded_as,
                             std::uint64_t epoch) {
  if (members.founders.empty()) return {};
  frames::charter made{.shards = shards, .replicas = members.replicas, .founders = members.founders};
  std::ranges::sort(made.founders, {}, &frames::founder::name);
  auto identity = std::to_string(epoch) + (founded_as == role::follower ? "/local" : "/main");
  for (const auto& founder : made.founders) identity.append("/").append(founder.name);
  made.cluster = link_id(identity).value;
  for (auto& founder : made.founders) founder.node = link_id(identity + "#" + founder.name).value;
  return made;
}

const frames::founder* find_founder(const frames::charter& cluster, std::string_view node) {
  const auto found = std::ranges::find(cluster.founders, node, &frames::founder::name);
  return found == cluster.founders.end() ? nullptr : &*found;
}

}  // namespace bv::runtime::region
