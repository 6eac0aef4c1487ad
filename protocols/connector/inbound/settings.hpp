#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/config/table.hpp"
#include "base/entity_key.hpp"

namespace bv::connector::inbound {

/// An entity remembers its latest 10,000 command IDs. Everything that a broker can redeliver must fit into that with
/// room for the commands of other senders.
inline constexpr std::uint32_t window_records_max = 5000;

/// The keys that every incoming connector has (docs/api/incoming-records.md).
struct settings {
  std::string principal = {};
  std::vector<std::string> scopes = {};
  std::string tenant{entity_key::default_tenant};
  bool is_operator = false;

  /// Each of these, if set, applies to all records. With `command` or `signal`, a record's body is only the payload.
  std::string type = {}, command = {}, signal = {};
  std::string id_field = {};  ///< the payload's field that has the entity's ID; empty: the record's key has it
  bool ignore_unknown_fields = false;

  /// Records that have been received and whose acknowledgement the broker has not confirmed.
  std::uint32_t window_records = 4096;

  friend bool operator==(const settings&, const settings&) = default;
};

result<std::string> parse_principal(std::string_view text);
result<std::vector<std::string>> parse_scopes(const std::vector<std::string>& scopes);
result<std::string> parse_tenant(std::string_view text);
/// The name of a type, command, signal or field.
result<std::string> parse_name(std::string_view text);

/// Missing and contradictory keys. Each problem's context is a key, or empty.
config::problems check(const settings& connector);

/// Adds the keys to an adapter's table. `locate` returns the `settings` within an `Options`, const or not.
template <class Options, class Locate>
config::table_of<Options> with_keys(config::table_of<Options> table, Locate locate) {
  const auto field = [&locate](auto member) {
    return [ locate, member ](auto& all) -> auto& { return locate(all).*member; };
  };
  return std::move(table)
      .key("principal", config::text("a user ID", parse_principal), field(&settings::principal))
      .key("scopes", config::list("a list of scopes", parse_scopes), field(&settings::scopes))
      .key("tenant", config::text("a tenant's name", parse_tenant), field(&settings::tenant))
      .key("operator", config::boolean(), field(&settings::is_operator))
      .key("type", config::text("an aggregate type", parse_name), field(&settings::type))
      .key("command", config::text("a command's name", parse_name), field(&settings::command))
      .key("signal", config::text("a signal's name", parse_name), field(&settings::signal))
      .key("id_field", config::text("a field's name", parse_name), field(&settings::id_field))
      .key("ignore_unknown_fields", config::boolean(), field(&settings::ignore_unknown_fields))
      .key("window_records", config::integer(1, window_records_max), field(&settings::window_records));
}

}  // namespace bv::connector::inbound
