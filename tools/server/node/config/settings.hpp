#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/config/table.hpp"
#include "runtime/settings.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/node/config/program.hpp"

namespace bv::tools {

/// All tables of the config file: the node's own, those of its protocols, of its domains and of its outbound services.
/// They are all there is: the parser, the environment, the suggestions and the test of the operators' reference read them.
std::vector<config::table> tables_of(const program& of);
/// The tables of the applications that `[node] apps` has switched off.
std::vector<config::table> unused_tables_of(const program& of);

/// A config as its tables see it, and back.
config::values values_of(const node_config& config);
void set_values(node_config& config, config::values all);

/// Changes the live settings of `running` to what `read_again` says.
void take_up(node_config& running, const node_config& read_again, const program& of);

/// What the rules of the domains are told. Error `config_value`: amounts that don't go together.
result<runtime::settings> domain_settings(const node_config& config, const program& of);

/// `BV_HTTP_LISTEN` for [http] listen.
std::string environment_name(std::string_view table, std::string_view key);

}  // namespace bv::tools
