#include "tools/server/node/config/config.hpp"

#include <toml++/toml.h>
#include <algorithm>
#include <charconv>
#include <deque>
#include <limits>
#include <map>
#include <optional>

#include "base/text/byte_order_mark.hpp"
#include "base/text/line_ends.hpp"
#include "base/text/split.hpp"
#include "tools/server/node/config/ignored_settings.hpp"
#include "tools/server/node/config/region_settings.hpp"
#include "tools/server/node/config/setting_index.hpp"
#include "tools/server/node/config/settings.hpp"
#include "tools/server/node/config/spelling.hpp"
#include "tools/server/node/config/value_text.hpp"

namespace bv::tools {
namespace {

error problem(std::string code, std::string message, std::string where) {
  return {error_kind::invalid, std::move(code), std::move(message), std::move(where)};
}

std::optional<config::value> from_toml(const toml::node& node, config::kind expected) {
  if (expected == config::kind::number && node.is_number()) return node.value<double>();
  if (const auto* text = node.as_string()) return config::value{text->get()};
  if (const auto* number = node.as_integer()) return config::value{number->get()};
  if (const auto* flag = node.as_boolean()) return config::value{flag->get()};
  if (const auto* list = node.as_array()) {
    std::vector<std::string> texts;
    for (const auto& each : *list) {
      if (!each.is_string()) return std::nullopt;
      texts.push_back(each.as_string()->get());
    }
    return config::value{std::move(texts)};
  }
  return std::nullopt;
}

/// A config while it is read, with what may be in it.
class reader {
 public:
  reader(const std::vector<config::table>& tables, std::string name)
      : tables_(tables.begin(), tables.end()), name_(std::move(name)) {}

  void read_tables(const toml::table& root);
  void read_environment(const environment& variables);
  /// What no key alone can tell.
  void check(const program& of);

  config::values values;
  config_problems problems;
  std::vector<config::table> unused_tables;  ///< of the applications that are off
  std::vector<std::string> warnings;
  given_settings given_keys, overridden;

  [[nodiscard]] const std::string& place_of(const std::string& key) const { return places_.at(key); }

 private:
  void warn_unused(const std::string& table, const std::string& where) {
    warnings.push_back(where + ": [" + table + "] has no effect, because its application is not in [node] apps");
  }
  [[nodiscard]] const config::table* find(std::string_view name) const {
    const auto found = std::ranges::find(tables_, name, &config::table::name);
    return found == tables_.end() ? nullptr : &*found;
  }
  [[nodiscard]] error unknown_table(std::string_view name, std::string where) const;
  [[nodiscard]] error unknown_key(const config::table& in, std::string_view key, std::string where) const;
  void store(const config::table& in, const config::key& what, std::optional<config::value> said, std::string where);
  void read_keys(const config::table& known, const toml::table& given);
  void read_free_keys(const config::table& known, const toml::table& given, const std::string& prefix);
  [[nodiscard]] std::string place(const toml::source_region& region) const {
    return name_ + ":" + std::to_string(region.begin.line);
  }
  void check_ports(const program& of);
  void read_standard_variables(const config::table& table, const environment& variables);
  void read_variable(const config::table& table, const config::key& key, const std::string& name,
                     const std::string& text);
  void report_unknown_variable(const std::string& name);
  void warn_overridden(const std::string& key, const std::string& where, const std::string& variable) {
    if (is_embedded(where)) return;
    warnings.push_back(where + ": " + key + " has no effect, because " + variable +
                       " overrides it; remove one of them");
  }

  std::deque<config::table> tables_;  ///< grows by the subtables that the file has
  const std::string name_;
  std::map<std::string, std::string> places_;  ///< where a key was given, by its full name
};

std::vector<std::string> names_of(const config::table& table) {
  std::vector<std::string> names;
  for (const auto& key : table.keys) names.push_back(key.name);
  return names;
}

error reader::unknown_key(const config::table& in, std::string_view key, std::string where) const {
  std::string message = "[" + in.name + "] has no key \"" + std::string(key) + "\"; ";
  const auto known = names_of(in);
  std::string elsewhere;
  for (const auto& table : tables_)
    if (find_key(table, key)) elsewhere = table.name;
  if (const auto close = nearest_name(key, known); !close.empty())
    message += "did you mean \"" + close + "\"?";
  else if (!elsewhere.empty())
    message += "it belongs to [" + elsewhere + "]";
  else
    message += "its keys are " + join(known, ", ");
  return problem("config_unknown_key", std::move(message), std::move(where));
}

error reader::unknown_table(std::string_view name, std::string where) const {
  std::vector<std::string> known;
  for (const auto& table : tables_) known.push_back(table.name);
  const auto close = nearest_name(name, known);
  return problem("config_unknown_section",
                 "there is no section [" + std::string(name) + "]; " +
                     (close.empty() ? "there are " + join(known, ", ") : "did you mean [" + close + "]?"),
                 std::move(where));
}

void reader::store(const config::table& in, const config::key& what, std::optional<config::value> said,
                   std::string where) {
  const auto name = full_name(in, what.name);
  places_[name] = where;
  if (!said || said->index() != static_cast<std::size_t>(what.written)) {
    problems.push_back(
        problem("config_type", name + " must be " + std::string(kind_name(what.written)) + ": " + what.accepts, where));
    return;
  }
  auto stored = tidy_texts(*said);
  if (stored) stored = what.store(values, *said);
  if (!stored) return problems.push_back(problem(stored.error().code, name + ": " + stored.error().message, where));
  given_keys[name] = {*std::move(said), std::move(where)};
}

void reader::read_tables(const toml::table& root) {
  for (const auto& [name, node] : root) {
    const auto* const known = find(name.str());
    if (!known) {
      // New projects have these rules before they host the application. Only profiles ask for something to happen.
      const bool is_dormant = name.str() == "ingestion" && node.is_table() && !node.as_table()->contains("profiles");
      if (std::ranges::count(unused_tables, name.str(), &config::table::name) == 0)
        problems.push_back(unknown_table(name.str(), place(name.source())));
      else if (!is_dormant)
        warn_unused(std::string(name.str()), place(name.source()));
      continue;
    }
    const auto* const table = node.as_table();
    if (!table) {
      problems.push_back(
          problem("config_type", "[" + known->name + "] is a section, not a value", place(name.source())));
      continue;
    }
    read_keys(*known, *table);
  }
}

void reader::read_free_keys(const config::table& known, const toml::table& given, const std::string& prefix) {
  for (const auto& [key, value] : given) {
    const auto name = prefix + std::string(key.str());
    if (value.is_table()) {
      read_free_keys(known, *value.as_table(), name + ".");
      continue;
    }
    const auto said = from_toml(value, config::kind::text);
    const auto written = said ? static_cast<config::kind>(said->index()) : config::kind::text;
    store(known, known.free_key(name, written), said, place(key.source()));
  }
}

void reader::read_keys(const config::table& known, const toml::table& given) {
  if (known.free_key) return read_free_keys(known, given, "");
  for (const auto& [key, value] : given) {
    const auto where = place(key.source());
    if (const auto* const what = find_key(known, key.str())) {
      store(known, *what, from_toml(value, what->written), where);
    } else if (const auto* const nested = find(known.name + "." + std::string(key.str())); nested && value.is_table()) {
      places_["[" + nested->name + "]"] = where;
      read_keys(*nested, *value.as_table());
    } else if (!known.subtable) {
      problems.push_back(unknown_key(known, key.str(), where));
    } else if (!value.is_table()) {
      const auto keys = known.keys.empty() ? "keys" : "its keys are " + join(names_of(known), ", ") + ", and others";
      problems.push_back(problem("config_unknown_key",
                                 "[" + known.name + "] has no key \"" + std::string(key.str()) + "\"; " + keys +
                                     " belong in a table [" + known.name + ".NAME]",
                                 where));
    } else if (auto subtable = known.subtable(std::string(key.str()))) {
      places_["[" + subtable->name + "]"] = where;
      read_keys(tables_.emplace_back(*std::move(subtable)), *value.as_table());
    } else {
      problems.push_back(problem(subtable.error().code, "[" + known.name + "]: " + subtable.error().message, where));
    }
  }
}

std::string lower(std::string_view text) {
  std::string out(text);
  for (char& c : out)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return out;
}

void reader::read_standard_variables(const config::table& table, const environment& variables) {
  const auto before = values;
  table.read_standard_variables(values, variables);
  for (const auto& key : table.keys) {
    const auto in_file = given_keys.find(full_name(table, key.name));
    // The variables add to a list.
    if (in_file == given_keys.end() || key.written == config::kind::list || key.same(before, values)) continue;
    warn_overridden(in_file->first, in_file->second.place, "an OTEL_* variable");
    overridden.insert(given_keys.extract(in_file));
  }
}

void reader::read_variable(const config::table& table, const config::key& key, const std::string& name,
                           const std::string& text) {
  // Before it is read as a number: "3\r" looks like one.
  if (const auto fine = config::check_text(text); !fine && key.written != config::kind::list)
    return problems.push_back(problem(fine.error().code, fine.error().message, name));
  const auto setting = full_name(table, key.name);
  const auto in_file = given_keys.extract(setting);
  config::values before;
  key.copy(before, values);
  store(table, key, value_from_text(key.written, text), name);
  const bool changed = !key.same(before, values);
  if (changed && in_file)
    warn_overridden(setting, in_file.mapped().place, (text.empty() ? "the empty variable " : "") + name);
  if (changed && in_file && !text.empty()) overridden[setting] = in_file.mapped();
  if (!changed && text.empty())
    warnings.push_back(name + ": the variable is empty, so " + setting + " is not set; give it a value or remove it");
}

/// Other programs may have BV_ variables of their own. With one of our sections in the name it is a mistake.
void reader::report_unknown_variable(const std::string& name) {
  const auto lowercase = lower(name);
  const auto prefix_of = [](const config::table& table) { return lower(environment_name(table.name, "")); };
  const config::table* section = nullptr;
  for (const auto& table : tables_)
    if (lowercase.starts_with(prefix_of(table)) && (!section || table.name.size() > section->name.size()))
      section = &table;
  if (section) {
    const auto key = lowercase.substr(prefix_of(*section).size());
    auto& unknown = problems.emplace_back(unknown_key(*section, key, name));
    if (section->keys.empty()) unknown.message = "[" + section->name + "] has no key \"" + key + "\"";
    if (section->free_key) unknown.message = "variables cannot set the keys of [" + section->name + "]; use the file";
    if (section->subtable) unknown.message += " (variables cannot add a subtable; declare it in the file)";
    return;
  }
  for (const auto& table : unused_tables)
    if (lowercase.starts_with(prefix_of(table))) return warn_unused(table.name, name);
  const config::value reference = "env:" + name;
  if (std::ranges::any_of(given_keys, [&](const auto& entry) { return entry.second.value == reference; })) return;
  if (const auto advice = advice_for_variable(name, tables_); !advice.empty())
    warnings.push_back(name + ": the variable has no effect, because no key has that name; " + advice);
}

void reader::read_environment(const environment& variables) {
  for (const auto& table : tables_)
    if (table.read_standard_variables) read_standard_variables(table, variables);
  std::vector<std::string> unknown;
  for (const auto& [name, value] : variables) {
    if (!name.starts_with("BV_")) continue;
    bool known = false;
    for (const auto& table : tables_)
      for (const auto& key : table.keys) {
        if (environment_name(table.name, key.name) != name) continue;
        known = true;
        read_variable(table, key, name, value);
      }
    if (!known) unknown.push_back(name);
  }
  // Last, because a later variable may refer to one as a secret.
  for (const auto& name : unknown) report_unknown_variable(name);
}

/// Line of a problem of the file `name`, or the greatest number: the environment comes after the file.
unsigned long line_of(const error& what, const std::string& name) {
  unsigned long line = std::numeric_limits<unsigned long>::max();
  if (what.context.starts_with(name + ":")) {
    const char* begin = what.context.data() + name.size() + 1;
    std::from_chars(begin, what.context.data() + what.context.size(), line);
  }
  return line;
}

void reader::check(const program& of) {
  for (const auto& table : tables_) {
    for (auto& one : table.check ? table.check(values) : config::problems{}) {
      const auto about =
          one.context.empty() || one.context.starts_with('[') ? one.context : full_name(table, one.context);
      auto given = places_.find(about);
      if (given == places_.end()) given = places_.find("[" + table.name + "]");
      problems.push_back(problem(one.code, (about.empty() ? "[" + table.name + "]" : about) + ": " + one.message,
                                 given == places_.end() ? name_ : given->second));
    }
  }
  check_ports(of);
}

void reader::check_ports(const program& of) {
  std::vector<std::pair<std::string, listen_address>> places;
  for (const auto& one : *of.protocols)
    if (const auto* const at = one.listens ? one.listens(values) : nullptr) places.emplace_back(one.name, *at);
  if (const auto& cluster = values.of<cluster_settings>(); cluster.wanted())
    places.emplace_back("cluster", cluster.bound());
  if (const auto& region = values.of<region_settings>(); region.wanted()) places.emplace_back("region", region.bound());
  for (auto one = places.begin(); one != places.end(); ++one)
    for (auto other = std::next(one); other != places.end(); ++other)
      if (collide(one->second, other->second))
        problems.push_back(problem("config_value",
                                   "[" + one->first + "] and [" + other->first + "] listen on the same port, " +
                                       to_text(one->second) + " and " + to_text(other->second) + ": each needs its own",
                                   name_));
}

}  // namespace

tl::expected<node_config, config_problems> read_config(std::string_view text, const std::string& name,
                                                       const environment& variables, const program& whole) {
  if (is_utf16(text))
    return tl::unexpected<config_problems>(
        {problem("config_syntax", "the text is UTF-16: save it as UTF-8", name + ":1")});
  toml::table root;
  config_problems early;
  try {
    root = toml::parse(with_line_feeds(text), name);
  } catch (const toml::parse_error& fault) {
    early.push_back(problem("config_syntax", std::string(fault.description()),
                            name + ":" + std::to_string(fault.source().begin.line)));
  }
  // The applications determine the other tables.
  reader first({tables_of(whole).front()}, name);
  first.read_tables(root);
  first.read_environment(variables);
  const auto chosen = with_apps(whole, first.values.of<node_settings>().apps);
  if (!chosen)
    early.push_back(problem("config_value", "[node] apps: " + chosen.error().message, first.place_of("[node] apps")));
  const auto& of = chosen ? *chosen : whole;

  reader read(tables_of(of), name);
  auto& problems = read.problems = std::move(early);
  read.unused_tables = unused_tables_of(of);
  read.read_tables(root);
  std::stable_sort(problems.begin(), problems.end(),
                   [&](const error& a, const error& b) { return line_of(a, name) < line_of(b, name); });
  read.read_environment(variables);
  if (problems.empty()) read.check(of);
  node_config made;
  made.warnings = std::move(read.warnings);
  made.given = std::move(read.given_keys);
  made.overridden = std::move(read.overridden);
  set_values(made, std::move(read.values));
  if (problems.empty())
    if (const auto rules = domain_settings(made, of); !rules)
      problems.push_back(problem(rules.error().code, rules.error().message, name));
  if (!problems.empty()) return tl::unexpected<config_problems>(std::move(problems));
  for (auto& warning : settings_without_effect(made, of)) made.warnings.push_back(std::move(warning));
  return made;
}

}  // namespace bv::tools
