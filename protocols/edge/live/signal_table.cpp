#include "protocols/edge/live/signal_table.hpp"

namespace bv::edge {
namespace {

/// Neither an entity's text nor a command's name contains a space.
std::string signal_key_prefix(const entity_key& entity, std::string_view name) {
  return (entity.text() + ' ').append(name) + ' ';
}

}  // namespace

void signal_table::put(const entity_key& entity, std::string_view name, runtime::active_signal signal, timestamp now) {
  auto& [key, kept] = *by_key_.try_emplace(signal_key_prefix(entity, name) + signal.principal).first;
  by_expiry_.erase({kept.until, key});
  kept = std::move(signal);
  by_expiry_.emplace(kept.until, key);
  // Removing two expired signals for each new one empties the table without a long pause under the caller's lock.
  for (int removed = 0; removed < 2 && !by_expiry_.empty(); ++removed) {
    const auto first = by_expiry_.begin();
    if (first->first > now && by_key_.size() <= signals_max_) return;
    const std::string expired(first->second);
    by_expiry_.erase(first);
    by_key_.erase(expired);
  }
}

std::vector<runtime::active_signal> signal_table::active(const entity_key& entity, std::string_view name,
                                                         timestamp now) const {
  std::vector<runtime::active_signal> found;
  const auto prefix = signal_key_prefix(entity, name);
  for (auto next = by_key_.lower_bound(prefix);
       next != by_key_.end() && next->first.starts_with(prefix) && found.size() < senders_listed_max; ++next)
    if (next->second.until > now) found.push_back(next->second);
  return found;
}

}  // namespace bv::edge
