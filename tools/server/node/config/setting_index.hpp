#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/config/table.hpp"
#include "tools/server/node/config/config.hpp"

namespace bv::tools {

/// Such as "[http] listen".
std::string full_name(const config::table& table, std::string_view key);
const config::key* find_key(const config::table& table, std::string_view name);

/// Adds the subtables and free keys that either config has, at any depth.
std::vector<config::table> with_subtables(std::vector<config::table> tables, const config::values& first,
                                          const config::values& second);

/// Some keys of some tables.
struct key_selection {
  /// Separated by spaces. "kafka.out.NAME" selects every subtable of [kafka.out].
  std::string_view tables;
  /// Separated by spaces. "*" selects all keys, and "* -a -b" all but `a` and `b`.
  std::string_view keys;

  [[nodiscard]] bool has_table(std::string_view name) const;
  [[nodiscard]] bool has_key(const std::string& name) const;
};

/// Looks up the settings of a config by name, so that it needs no header of the protocol or application that declares
/// them. A key that the program lacks is not set and equals no value.
class setting_index {
 public:
  /// Both must outlive it. `hosted` has the applications of the config.
  setting_index(const node_config& config, const program& hosted);

  [[nodiscard]] const std::vector<config::table>& tables() const { return tables_; }
  [[nodiscard]] const program& hosted() const { return hosted_; }
  template <class Options>
  [[nodiscard]] const Options& of() const {
    return values_.of<Options>();
  }

  /// Whether the key differs from its default.
  [[nodiscard]] bool is_set(std::string_view table, std::string_view key) const;
  [[nodiscard]] bool equals(std::string_view table, std::string_view key, const config::value& value) const;
  [[nodiscard]] bool is_on(std::string_view table) const { return equals(table, "enabled", true); }
  /// Null if neither the file nor a `BV_` variable has the key.
  [[nodiscard]] const given_setting* given(std::string_view table, std::string_view key) const;
  /// The given value of a text key, or an empty string.
  [[nodiscard]] std::string given_text(std::string_view table, std::string_view key) const;
  /// `pattern` is as in key_selection.
  [[nodiscard]] bool has_table(std::string_view pattern) const;

 private:
  [[nodiscard]] const config::key* find(std::string_view table, std::string_view key) const;

  const given_settings& given_;
  const program& hosted_;
  const config::values values_;
  const std::vector<config::table> tables_;
};

}  // namespace bv::tools
