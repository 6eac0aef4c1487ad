#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/config/table.hpp"

namespace bv::connector {

enum class envelope_format : std::uint8_t { bitvelocity, cloudevents, cloudevents_binary };
enum class start_position : std::uint8_t { end, beginning };

/// The keys that all tables `[PROTOCOL.out.NAME]` have.
struct outgoing_settings {
  std::vector<std::string> events;
  envelope_format envelope = envelope_format::bitvelocity;
  std::string source = "/bitvelocity";  ///< the CloudEvents attribute
  bool personal_fields = false;
  start_position start = start_position::end;
  std::string tenant = "default";  ///< "*": all
};

/// Checks the NAME of a table. Error `config_value`.
result<void> check_name(std::string_view name);
config::problems check(const outgoing_settings& settings);

config::form<std::vector<std::string>> events_form();
config::form<envelope_format> envelope_form();
config::form<std::string> source_form();
config::form<start_position> start_form();
config::form<std::string> tenant_form();

/// Adds the common keys to a table. `common` returns a reference to the outgoing_settings in an `Options`, const or not.
template <class Options, class Accessor>
config::table_of<Options> with_outgoing_keys(config::table_of<Options> table, const Accessor& common) {
  const auto field = [&common](auto member) {
    return [ common, member ](auto& all) -> auto& { return common(all).*member; };
  };
  return std::move(table)
      .key("events", events_form(), field(&outgoing_settings::events))
      .key("envelope", envelope_form(), field(&outgoing_settings::envelope))
      .key("source", source_form(), field(&outgoing_settings::source))
      .key("personal_fields", config::boolean(), field(&outgoing_settings::personal_fields))
      .key("start", start_form(), field(&outgoing_settings::start))
      .key("tenant", tenant_form(), field(&outgoing_settings::tenant));
}

}  // namespace bv::connector
