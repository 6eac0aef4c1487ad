#include "tools/server/node/config/config.hpp"

#include <toml++/toml.h>
#include <algorithm>
#include <array>
#include <charconv>
#include <deque>
#include <limits>
#include <map>
#include <optional>
#include <sstream>

#include "base/text/byte_order_mark.hpp"
#include "base/text/line_ends.hpp"
#include "tools/server/node/config/region_settings.hpp"
#include "tools/server/node/config/settings.hpp"

namespace bv::tools {
namespace {

/// Edits that a misspelt key may be away from what it was meant to be.
constexpr std::size_t misspelling_max = 3;

std::size_t edits_between(std::string_view a, std::string_view b) {
  std::vector<std::size_t> row(b.size() + 1);
  for (std::size_t j = 0; j <= b.size(); ++j) row[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    std::size_t diagonal = row[0];
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t above = row[j];
      row[j] = std::min({above + 1, row[j - 1] + 1, diagonal + (a[i - 1] != b[j - 1])});
      diagonal = above;
    }
  }
  return row[b.size()];
}

std::string nearest(std::string_view word, const std::vector<std::string>& known) {
  std::string best;
  std::size_t distance = std::min(misspelling_max, word.size() - (word.empty() ? 0 : 1)) + 1;
  for (const auto& candidate : known)
    if (const auto edits = edits_between(word, candidate); edits < distance) {
      distance = edits;
      best = candidate;
    }
  return best;
}

std::string joined(const std::vector<std::string>& words) {
  std::string text;
  for (const auto& word : words) text += (text.empty() ? "" : ", ") + word;
  return text;
}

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

template <class Number>
std::optional<config::value> number_from_text(const std::string& text) {
  Number number = 0;
  const char* end = text.data() + text.size();
  const auto [stopped, fault] = std::from_chars(text.data(), end, number);
  if (fault != std::errc{} || stopped != end) return std::nullopt;
  return config::value{number};
}

/// The environment has texts only, so the setting's kind says how to read one. A list's members stand between commas.
std::optional<config::value> from_text(config::kind kind, const std::string& text) {
  switch (kind) {
    case config::kind::text: return config::value{text};
    case config::kind::boolean:
      if (text != "true" && text != "false") return std::nullopt;
      return config::value{text == "true"};
    case config::kind::integer: return number_from_text<std::int64_t>(text);
    case config::kind::number: return number_from_text<double>(text);
    case config::kind::list: {
      std::vector<std::string> members;
      std::istringstream rest(text);
      for (std::string member; std::getline(rest, member, ',');) members.push_back(member);
      return config::value{std::move(members)};
    }
  }
  return std::nullopt;
}

/// What holds for every setting's texts. Spaces around the members of a list are how people write lists.
result<void> tidy_texts(config::value& value) {
  if (auto* const list = std::get_if<std::vector<std::string>>(&value))
    for (auto& member : *list) {
      const auto begin = std::min(member.find_first_not_of(' '), member.size());
      member = member.substr(begin, member.find_last_not_of(' ') + 1 - begin);
      BV_TRY(config::check_text(member));
    }
  if (const auto* const text = std::get_if<std::string>(&value)) return config::check_text(*text);
  return {};
}

std::string_view kind_name(config::kind written) {
  switch (written) {
    case config::kind::text: return "a quoted string";
    case config::kind::integer: return "an integer";
    case config::kind::number: return "a number";
    case config::kind::boolean: return "true or false";
    case config::kind::list: return "a list of strings";
  }
  return "";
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

  std::deque<config::table> tables_;  ///< grows by the subtables that the file has
  const std::string name_;
  std::map<std::string, std::string> places_;  ///< where a key was given, by its full name
};

std::string full_name(const config::table& table, std::string_view key) {
  return "[" + table.name + "] " + std::string(key);
}

std::vector<std::string> names_of(const config::table& table) {
  std::vector<std::string> names;
  for (const auto& key : table.keys) names.push_back(key.name);
  return names;
}

const config::key* find_key(const config::table& table, std::string_view name) {
  const auto found = std::ranges::find(table.keys, name, &config::key::name);
  return found == table.keys.end() ? nullptr : &*found;
}

error reader::unknown_key(const config::table& in, std::string_view key, std::string where) const {
  std::string message = "[" + in.name + "] has no key \"" + std::string(key) + "\"; ";
  const auto known = names_of(in);
  std::string elsewhere;
  for (const auto& table : tables_)
    if (find_key(table, key)) elsewhere = table.name;
  if (const auto close = nearest(key, known); !close.empty())
    message += "did you mean \"" + close + "\"?";
  else if (!elsewhere.empty())
    message += "it belongs to [" + elsewhere + "]";
  else
    message += "its keys are " + joined(known);
  return problem("config_unknown_key", std::move(message), std::move(where));
}

error reader::unknown_table(std::string_view name, std::string where) const {
  std::vector<std::string> known;
  for (const auto& table : tables_) known.push_back(table.name);
  const auto close = nearest(name, known);
  return problem("config_unknown_section",
                 "there is no section [" + std::string(name) + "]; " +
                     (close.empty() ? "there are " + joined(known) : "did you mean [" + close + "]?"),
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
  if (!stored) problems.push_back(problem(stored.error().code, name + ": " + stored.error().message, where));
}

void reader::read_tables(const toml::table& root) {
  for (const auto& [name, node] : root) {
    const auto* const known = find(name.str());
    if (!known) {
      if (std::ranges::count(unused_tables, name.str(), &config::table::name) > 0)
        warn_unused(std::string(name.str()), place(name.source()));
      else
        problems.push_back(unknown_table(name.str(), place(name.source())));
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
      const auto keys = known.keys.empty() ? "keys" : "its keys are " + joined(names_of(known)) + ", and others";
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

void reader::read_environment(const environment& variables) {
  for (const auto& table : tables_)
    if (table.read_standard_variables) table.read_standard_variables(values, variables);
  for (const auto& [name, value] : variables) {
    if (!name.starts_with("BV_")) continue;
    bool known = false;
    for (const auto& table : tables_)
      for (const auto& key : table.keys) {
        if (environment_name(table.name, key.name) != name) continue;
        known = true;
        // Before it is read as a number: "3\r" looks like one.
        if (const auto fine = config::check_text(value); !fine && key.written != config::kind::list)
          problems.push_back(problem(fine.error().code, fine.error().message, name));
        else
          store(table, key, from_text(key.written, value), name);
      }
    if (known) continue;
    // Other programs may have BV_ variables of their own; with one of our sections in the name it is a mistake.
    const std::string rest = lower(std::string_view(name).substr(3));
    for (const auto& table : tables_)
      if (rest.starts_with(table.name + "_"))
        problems.push_back(unknown_key(table, std::string_view(rest).substr(table.name.size() + 1), name));
    for (const auto& table : unused_tables)
      if (rest.starts_with(table.name + "_")) warn_unused(table.name, name);
  }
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
  set_values(made, std::move(read.values));
  if (problems.empty())
    if (const auto rules = domain_settings(made, of); !rules)
      problems.push_back(problem(rules.error().code, rules.error().message, name));
  if (!problems.empty()) return tl::unexpected<config_problems>(std::move(problems));
  return made;
}

}  // namespace bv::tools
