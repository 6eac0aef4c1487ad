#include "runtime/region/follow/source_choice.hpp"

namespace bv::runtime::region {
namespace {

/// A sibling that is still catching up must not hold back a node that has more.
bool can_relay(const follow_peer& sibling, const reading_node& self) {
  return !sibling.is_primary && sibling.ready && sibling.reaches_primary &&
         (sibling.state == follow_state::following || sibling.closed >= self.closed || sibling.node == self.source);
}

const follow_peer* first_relay(const reading_node& self, std::span<const follow_peer> peers) {
  const follow_peer* first = nullptr;
  for (const auto& candidate : peers)
    if (can_relay(candidate, self) && (!first || candidate.name < first->name)) first = &candidate;
  return first;
}

const follow_peer* latest_sibling(const reading_node& self, std::span<const follow_peer> peers) {
  const follow_peer* latest = nullptr;
  for (const auto& candidate : peers)
    if (!candidate.is_primary && candidate.ready && candidate.closed > (latest ? latest->closed : self.closed))
      latest = &candidate;
  return latest;
}

}  // namespace

const follow_peer* choose_primary(std::span<const follow_peer> peers, node_id preferred) {
  const follow_peer* first = nullptr;
  for (const auto& candidate : peers) {
    if (!candidate.is_primary || !candidate.ready) continue;
    if (candidate.node == preferred) return &candidate;
    if (!candidate.silent && (!first || candidate.name < first->name)) first = &candidate;
  }
  return first;
}

const follow_peer* choose_source(const reading_node& self, std::span<const follow_peer> peers) {
  if (self.detached) return latest_sibling(self, peers);
  const auto* const relay = first_relay(self, peers);
  if (const auto* const primary = choose_primary(peers, self.source))
    return self.verified && relay && relay->name < self.name ? relay : primary;
  return relay ? relay : latest_sibling(self, peers);
}

}  // namespace bv::runtime::region
