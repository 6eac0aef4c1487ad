#include "tools/server/node/config/setting_index.hpp"

#include <algorithm>
#include <set>

#include "base/text/split.hpp"
#include "tools/server/node/config/settings.hpp"

namespace bv::tools {
namespace {

std::string bracketed_name(std::string_view table, std::string_view key) {
  return std::string("[").append(table).append("] ").append(key);
}

}  // namespace

std::string full_name(const config::table& table, std::string_view key) { return bracketed_name(table.name, key); }

const config::key* find_key(const config::table& table, std::string_view name) {
  const auto found = std::ranges::find(table.keys, name, &config::key::name);
  return found == table.keys.end() ? nullptr : &*found;
}

std::vector<config::table> with_subtables(std::vector<config::table> tables, const config::values& first,
                                          const config::values& second) {
  for (std::size_t i = 0; i < tables.size(); ++i) {
    if (!tables[i].subtable_names) continue;
    std::set<std::string> names;
    for (const auto* values : {&first, &second})
      for (auto& name : tables[i].subtable_names(*values)) names.insert(std::move(name));
    for (const auto& name : names)
      if (tables[i].free_key)
        tables[i].keys.push_back(tables[i].free_key(name, config::kind::text));
      else if (auto subtable = tables[i].subtable(name))
        tables.push_back(*std::move(subtable));
  }
  return tables;
}

bool key_selection::has_table(std::string_view name) const {
  return std::ranges::any_of(split(tables, ' '), [name](std::string_view pattern) {
    return pattern.ends_with(".NAME") ? name.starts_with(pattern.substr(0, pattern.rfind('.') + 1)) : name == pattern;
  });
}

bool key_selection::has_key(const std::string& name) const {
  const auto listed = split(keys, ' ');
  return keys.starts_with('*') ? std::ranges::count(listed, "-" + name) == 0 : std::ranges::count(listed, name) > 0;
}

setting_index::setting_index(const node_config& config, const program& hosted)
    : given_(config.given),
      hosted_(hosted),
      values_(values_of(config)),
      tables_(with_subtables(tables_of(hosted), values_, {})) {}

const config::key* setting_index::find(std::string_view table, std::string_view key) const {
  const auto found = std::ranges::find(tables_, table, &config::table::name);
  return found == tables_.end() ? nullptr : find_key(*found, key);
}

bool setting_index::is_set(std::string_view table, std::string_view key) const {
  const auto* const declared = find(table, key);
  return declared && !declared->same(values_, {});
}

bool setting_index::equals(std::string_view table, std::string_view key, const config::value& value) const {
  const auto* const declared = find(table, key);
  if (!declared || value.index() != static_cast<std::size_t>(declared->written)) return false;
  config::values expected;
  return declared->store(expected, value) && declared->same(values_, expected);
}

const given_setting* setting_index::given(std::string_view table, std::string_view key) const {
  const auto found = given_.find(bracketed_name(table, key));
  return found == given_.end() ? nullptr : &found->second;
}

std::string setting_index::given_text(std::string_view table, std::string_view key) const {
  const auto* const setting = given(table, key);
  const auto* const text = setting ? std::get_if<std::string>(&setting->value) : nullptr;
  return text ? *text : std::string();
}

bool setting_index::has_table(std::string_view pattern) const {
  const key_selection selection{pattern, ""};
  return std::ranges::any_of(tables_, [&](const config::table& table) { return selection.has_table(table.name); });
}

}  // namespace bv::tools
