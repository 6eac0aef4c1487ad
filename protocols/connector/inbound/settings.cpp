#include "protocols/connector/inbound/settings.hpp"

#include "base/schema/validation.hpp"
#include "protocols/edge/principal.hpp"

namespace bv::connector::inbound {

result<std::string> parse_principal(std::string_view text) {
  if (!edge::believed_principal(text, "principal"))
    return config::refused("a user ID has 1 to 128 letters, digits and . _ : ~ - @ + | ' & = #");
  if (text == edge::anonymous) return config::refused("a connector needs a user ID of its own");
  return std::string(text);
}

result<std::vector<std::string>> parse_scopes(const std::vector<std::string>& scopes) {
  for (const auto& scope : scopes)
    if (scope.empty() || scope.find_first_of(" ,") != std::string::npos)
      return config::refused(config::quoted(scope) + R"( is not a scope; write ["note:read:any", "note:write:any"])");
  return scopes;
}

result<std::string> parse_tenant(std::string_view text) {
  if (!entity_key::make(text, "type", "id"))
    return config::refused("a tenant's name has 1 to 128 letters, digits and . _ : ~ -");
  return std::string(text);
}

result<std::string> parse_name(std::string_view text) {
  if (!schema::pattern("[A-Za-z0-9._-]{1,64}").matches(text))
    return config::refused("a name has 1 to 64 letters, digits and . _ -");
  return std::string(text);
}

config::problems check(const settings& connector) {
  config::problems problems;
  const auto report_if = [&](bool wrong, const char* key, const char* message) {
    if (wrong) problems.push_back({error_kind::invalid, "config_value", message, key});
  };
  const bool has_command = !connector.command.empty(), has_signal = !connector.signal.empty();
  report_if(connector.principal.empty(), "", "it needs a principal: the user ID under which records are applied");
  report_if(connector.scopes.empty(), "", R"(it needs scopes, such as ["note:write"])");
  report_if(has_command && connector.type.empty(), "command", "it needs a type");
  report_if(has_signal && (has_command || !connector.type.empty()), "signal", "use either signal, or type and command");
  report_if(!connector.id_field.empty() && !has_command && !has_signal, "id_field", "it needs a command or a signal");
  return problems;
}

}  // namespace bv::connector::inbound
