#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/mutation.hpp"
#include "base/threads/remote_rows.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/log/served_projection.hpp"
#include "runtime/settings.hpp"
#include "runtime/upgrading.hpp"

namespace bv::runtime {

/// Decisions look facts up in the served tables, and among the
/// settings. A projection that is not open yet knows nothing. A row that may be on another node is never
/// absent: if it cannot be read, find() throws row_read_failed.
class served_facts final : public facts {
 public:
  explicit served_facts(const settings& chosen) : settings_(chosen) {}

  std::map<std::string, std::shared_ptr<served_projection>, std::less<>> by_name;
  std::function<std::uint32_t()> feature_level;  ///< set in a cluster, before the first decision

  [[nodiscard]] std::vector<projection_status> statuses() const {
    std::vector<projection_status> all;
    for (const auto& [name, served] : by_name) all.push_back(served->status());
    return all;
  }

  std::optional<bytes> find(std::string_view projection, std::string_view key) const override {
    if (projection == settings_name) {
      if (feature_level && key == feature_level_row) return std::to_string(feature_level());
      const auto chosen = settings_.find(key);
      return chosen == settings_.end() ? std::nullopt : std::optional(chosen->second);
    }
    const auto served = by_name.find(projection);
    if (served == by_name.end()) return std::nullopt;
    auto row = served->second->get(key);
    if (row) return *std::move(row);
    if (row.error().code == "not_in_memory" || !served->second->source()) return std::nullopt;
    if (!mutated("not-here-is-absent")) throw row_read_failed(row.error());
    if (auto* const scope = remote_row_scope::current()) scope->failed.reset();
    return std::nullopt;
  }

  const projection_view* own_shard_rows(std::string_view projection, const entity_key& entity) const override {
    const auto served = by_name.find(projection);
    const auto source = served == by_name.end() ? nullptr : served->second->source();
    return source && source->has_rows_of(entity) ? served->second.get() : nullptr;
  }

  /// Beyond this, the value that was cached first is dropped.
  static constexpr std::size_t cached_values_max = 64;

  std::shared_ptr<const void> find_cached(std::string_view key) const override {
    const std::scoped_lock lock(cache_mutex_);
    for (const auto& [cached_key, value] : cached_)
      if (cached_key == key) return value;
    return nullptr;
  }
  void cache(std::string_view key, const std::shared_ptr<const void>& value) const override {
    const std::scoped_lock lock(cache_mutex_);
    std::erase_if(cached_, [key](const auto& entry) { return entry.first == key; });
    if (cached_.size() == cached_values_max) cached_.erase(cached_.begin());
    cached_.emplace_back(key, value);
  }

 private:
  const settings& settings_;
  mutable std::mutex cache_mutex_;
  mutable std::vector<std::pair<std::string, std::shared_ptr<const void>>> cached_;
};

}  // namespace bv::runtime
