#include "tools/server/node/config/shared_settings.hpp"

#include <algorithm>
#include <set>

#include "base/hash.hpp"
#include "base/overloaded.hpp"
#include "base/text/split.hpp"

namespace bv::tools {
namespace {

constexpr std::uint64_t setting_name_mask = 0xffff'ffff'0000'0000;

/// The same for "24h" and "1d", and for "10 USD" and "10.00 USD". Nodes of different versions must agree on it.
std::string canonical_words(const std::string& text) {
  auto words = split(text, ' ');
  for (auto& word : words)
    if (const auto age = config::parse_age(word)) {
      word = std::to_string(age->count());
    } else if (std::ranges::count(word, '.') == 1 && word.find_first_not_of("0123456789.") == std::string::npos) {
      word.erase(word.find_last_not_of('0') + 1);
      if (word.ends_with('.')) word.pop_back();
    } else if (word.ends_with('/')) {
      word.pop_back();
    }
  return join(words, " ");
}

std::string canonical_list(std::vector<std::string> elements) {
  for (auto& element : elements) element = canonical_words(element);
  std::ranges::sort(elements);
  return join(elements, ",");
}

/// Empty for the default.
std::string canonical_setting(const setting_index& settings, const std::string& table, const std::string& key) {
  const auto* const given = settings.given(table, key);
  if (!given || !settings.is_set(table, key)) return {};
  const overloaded to_canonical{[](const std::string& text) { return canonical_words(text); },
                                [](const std::vector<std::string>& list) { return canonical_list(list); },
                                [](auto number) { return std::to_string(number); }};
  return key + "=" + std::visit(to_canonical, given->value) + "\n";
}

/// All subtables of a pattern are one setting, so that a missing subtable is a difference.
void add_canonical_settings(const setting_index& settings, const key_selection& selected,
                            std::map<std::string, std::string>& texts) {
  auto* const group = selected.tables.ends_with(".NAME") ? &texts["[" + std::string(selected.tables) + "]"] : nullptr;
  for (const auto& table : settings.tables()) {
    if (!selected.has_table(table.name)) continue;
    if (group) *group += full_name(table, "");
    std::set<std::string> keys;  // the order of declaration may change between versions
    for (const auto& key : table.keys)
      if (selected.has_key(key.name)) keys.insert(key.name);
    for (const auto& key : keys)
      (group ? *group : texts[full_name(table, key)]) += canonical_setting(settings, table.name, key);
  }
}

}  // namespace

shared_settings::shared_settings(const node_config& config, const program& hosted, sharing_scope scope) {
  const setting_index settings(config, hosted);
  std::map<std::string, std::string> texts;
  for (const auto& rule : sharing_rules()) {
    if (scope == sharing_scope::both_regions && rule.scope != scope) continue;
    for (const auto& pattern : split(rule.selected.tables, ' '))
      add_canonical_settings(settings, {pattern, rule.selected.keys}, texts);
  }
  for (const auto& [name, text] : texts)
    digests_[name] = (hash64(name) & setting_name_mask) | (hash64(text) & ~setting_name_mask);
}

std::vector<std::uint64_t> shared_settings::digests() const {
  std::vector<std::uint64_t> all;
  all.reserve(digests_.size());
  for (const auto& entry : digests_) all.push_back(entry.second);
  return all;
}

std::vector<std::string> shared_settings::differences(std::span<const std::uint64_t> peer_digests) const {
  std::vector<std::string> names;
  for (const auto& [name, digest] : digests_) {
    const auto peer = std::ranges::find(peer_digests, digest & setting_name_mask,
                                        [](std::uint64_t other) { return other & setting_name_mask; });
    if (peer != peer_digests.end() && *peer != digest) names.push_back(name);
  }
  return names;
}

}  // namespace bv::tools
