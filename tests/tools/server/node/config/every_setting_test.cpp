// Tests every declared key. A new key is covered automatically, or fails until it has a candidate value, a config in
// which it takes effect, and either an effect rule or an entry in `unconditional`.
// covers: tools/server/node/config/setting_index.cpp tools/server/node/config/value_text.cpp
#include <doctest/doctest.h>

#include <algorithm>

#include "base/overloaded.hpp"
#include "base/text/split.hpp"
#include "tools/server/node/config/ignored_settings.hpp"
#include "tools/server/node/config/setting_rules.hpp"
#include "tools/server/node/config/settings.hpp"
#include "tools/server/program/whole_program.hpp"

namespace bv::tools::every_setting_tests {

using texts = std::vector<std::string>;

/// The keys that take effect even if they are the only key of a config.
constexpr key_selection unconditional[] = {
    {"node", "* -zone"},
    {"log storage retention runtime sagas auth lua services letters shop limits telemetry payments", "*"},
    {"ingestion", "* -profiles"},
    {"door", "* -exempt_roles"},
    {"websocket graphql grpc web rpc", "*"},
    {"http", "* -hsts_s"},
    {"caf mqtt", "enabled"},
    {"cluster", "shards"},
    {"tracing", "enabled otlp_endpoint zipkin_endpoint"},
    {"backup", "url endpoint region addressing insecure authority part_mb timeout_ms retry_ms"},
    {"access", "tenants policies"},
    {"mail", "smtp folder from"},
    {"outbound", "* -no_proxy"},
    {"remote", "aggregates manifests"},
    {"services.NAME", "url"},
};

/// Each other key takes effect in one of these. They are only parsed.
constexpr const char* enabling_configs[] = {
    "",
    R"(auth.mode = 'jwt'
       tls = {certificate = 'c', key = 'k', client_authority = 'a'}
       access = {url = 'https://a.example', key_file = 'k', issuers = ['corp https://id.example audience=a']}
       door.exempt_roles = ['staff']
       rates.reads_per_address = 7)",
    R"(auth.mode = 'jwt'
       access = {url = 'https://a.example', key_file = 'k', tenants = ['acme'], local_login = false}
       [sso.x]
       issuer = 'https://id.example'
       client_id = 'c'
       client_secret = 'env:S'
       title = 'T'
       tenant = 'acme'
       scopes = ['email']
       roles = ['staff groups=g']
       require = ['hd=a.example'])",
    R"(rpc = {certificate = 'c', key = 'k'}
       caf = {enabled = true, certificate = 'c', key = 'k'}
       mqtt = {enabled = true, certificate = 'c', key = 'k'}
       ingestion.profiles = ['tasmota']
       tls = {certificate = 'c', key = 'k'}
       http.hsts_s = 1
       graphql.persisted = 'p')",
    "caf.enabled = true\nmqtt.enabled = true",
    "cluster = {seeds = ['a:1', 'b:1'], replicas = 2, insecure = true}\nnode.zone = 'west'",
    "cluster = {seeds = ['a:1'], certificate = 'c', key = 'k', authority = 'a'}",
    "region = {name = 'e', number = 0, deployment = 'd', starts_as = 'primary', nodes = ['a:1'], insecure = true}",
    "region = {name = 'e', number = 0, deployment = 'd', starts_as = 'primary', nodes = ['a:1'], certificate = 'c', "
    "key = 'k', authority = 'a'}",
    "tracing = {otlp_endpoint = 'https://a.example', zipkin_endpoint = 'https://b.example'}",
    "backup = {url = 's3://bucket', schedule = '0 3 * * *', zone = 'Europe/Rome', continuous = true, access_key_id = "
    "'env:A', "
    "secret_access_key = 'env:B'}",
    R"(vault = {url = 'https://v.example', token = 'env:T'}
       mail = {smtp = 'smtp://m.example:25', user = 'u'}
       push = {key = 'k', contact = 'mailto:a@b.example'}
       outbound.proxy = 'http://p.example:1'
       remote.manifests = ['m.json http://127.0.0.1:1']
       telemetry = {keep_points = '2d', keep_minutes = '3d', keep_hours = '4d'}
       shop.order_maximum = ['900 USD'])",
    "services.x = {url = 'https://s.example', token = 'env:T'}",
    "services.x = {url = 'http://s.example', insecure = true, username = 'u', password = 'env:P'}",
    "stripe = {enabled = true, key = 'env:K', webhook_secret = 'env:W'}",
    "soap = {enabled = true, url = 'https://s.example', username = 'u', password = 'env:P'}",
    "soap = {enabled = true, url = 'https://s.example', username = 'u', password = 'env:P', certificate = 'c', "
    "key = 'k'}",
    "soap.gateway = {enabled = true, username = 'u', password = 'env:P'}",
    "amqp = {brokers = ['a:1'], username = 'u', password = 'env:P', tls = true, certificate = 'c', key = 'k', "
    "out.x = {events = ['cart'], exchange = 'e', queue = 'q', envelope = 'cloudevents'}, "
    "in.y = {queue = 'i', exchange = 'f', principal = 'p', scopes = ['s'], type = 't', command = 'c'}}",
    "amqp = {brokers = ['a:1'], username = 'u', password = 'env:P', insecure = true, "
    "out.x = {events = ['cart'], exchange = 'e'}, in.y = {queue = 'i', principal = 'p', scopes = ['s']}}",
    "kafka = {brokers = ['a:1'], tls = true, certificate = 'c', key = 'k', sasl = 'plain', username = 'u', "
    "password = 'env:P', out.x = {events = ['cart'], topic = 't', envelope = 'cloudevents'}}",
    "kafka = {brokers = ['a:1'], insecure = true, in.y = {topics = ['t'], group = 'g', dead_letter_topic = 'd', "
    "principal = 'p', scopes = ['s'], type = 't', command = 'c'}}",
    "kafka = {brokers = ['a:1'], insecure = true, properties.client.id = 'c', in.y = {topics = ['t'], group = 'g', "
    "dead_letter_topic = 'd', principal = 'p', scopes = ['s']}}",
    "postgres = {server = 'a:1', database = 'd', username = 'u', tls = true, certificate = 'c', key = 'k', "
    "out.x.events = ['*']}",
    "postgres = {server = 'a:1', standbys = ['b:1'], database = 'd', username = 'u', password = 'env:P', tls = true, "
    "authority = 'a', verify_host = false, out.x.events = ['*']}",
    "postgres = {server = 'a:1', database = 'd', username = 'u', password = 'env:P', insecure = true, "
    "out.x.events = ['*']}",
};

std::vector<config::value> candidates(config::kind kind) {
  std::vector<config::value> all{true, false, 0.5};
  for (const std::int64_t number : {1, 5, 25, 2000, 5000, 100'000, 1 << 20}) all.emplace_back(number);
  for (const auto& text : split("other other:1 os debug json 2m https://other RS256 smtp://other:1 a@other.example "
                                "env:OTHER http://other:1 other.example 127.0.0.2 1.2 text gzip s3://other reject "
                                "virtual beginning end discard persistent replicas last keep separate",
                                ' '))
    all.emplace_back(text);
  for (const auto& text : split("chat,http://other:1,5.00 USD,cart 90d,10.0.0.0/8,other role=staff,staff 5,7s,"
                                "other.capnp unix:other",
                                ','))
    all.emplace_back(texts{text});
  std::erase_if(all, [kind](const config::value& value) { return value.index() != static_cast<std::size_t>(kind); });
  return all;
}

std::string as_variable(const config::value& value) {
  return std::visit(
      overloaded{[](const std::string& text) { return text; }, [](const texts& list) { return join(list, ","); },
                 [](bool flag) { return std::string(flag ? "true" : "false"); },
                 [](auto number) { return std::to_string(number); }},
      value);
}

std::string as_toml(const config::value& value) {
  if (const auto* const list = std::get_if<texts>(&value)) return "['" + join(*list, "', '") + "']";
  return std::holds_alternative<std::string>(value) ? "'" + as_variable(value) + "'" : as_variable(value);
}

/// One declared key.
struct subject {
  const config::table& table;
  const config::key& key;
  std::string name = full_name(table, key.name);
  std::string variable = environment_name(table.name, key.name);

  /// Reads a file with these settings. It always has the key's table.
  [[nodiscard]] auto read(const given_settings& settings, const environment& variables = {}) const {
    std::map<std::string, std::string> sections{{"[" + table.name + "]", ""}};
    for (const auto& [setting, given] : settings) {
      const auto parts = split(setting, ' ');
      sections[parts[0]].append(parts[1]).append(" = ").append(as_toml(given.value)).append("\n");
    }
    std::string text;
    for (const auto& [header, lines] : sections) text.append(header).append("\n").append(lines);
    return read_config(text, "node.toml", variables, whole_program());
  }
  [[nodiscard]] bool is_change(const config::value& value) const {
    config::values stored;
    return key.store(stored, value) && !key.same(stored, {});
  }
  [[nodiscard]] bool has(const node_config& config, const config::value& value) const {
    config::values expected;
    return key.store(expected, value) && key.same(values_of(config), expected);
  }
  [[nodiscard]] bool is_named_in(const texts& lines) const {
    return (join(lines, " ") + " ").find(name + " ") != std::string::npos;
  }
};

struct declarations {
  declarations() {
    for (const std::string text : enabling_configs) {
      const auto read = read_config(text, "node.toml", {}, whole_program());
      if (!read) FAIL(text << "\n" << to_text(read.error()));
      REQUIRE(join(read->warnings, "\n") == std::string());
      configs.push_back(*read);
      for (auto& table : with_subtables(tables_of(whole_program()), values_of(*read), {}))
        if (auto& known = tables[table.name]; table.keys.size() >= known.keys.size()) known = std::move(table);
    }
  }

  /// A valid config without warnings in which the key does not have its default.
  [[nodiscard]] std::optional<node_config> config_with_effect(const subject& setting) const {
    for (const auto& base : configs)
      if (base.given.contains(setting.name)) return base;
    const auto is_in_table = [&](const auto& entry) { return entry.first.starts_with(full_name(setting.table, "")); };
    for (const auto& value : candidates(setting.key.written)) {
      if (!setting.is_change(value)) continue;
      for (const auto& base : configs) {
        if (!base.given.empty() && std::ranges::none_of(base.given, is_in_table)) continue;
        auto settings = base.given;
        settings[setting.name] = {value};
        if (const auto read = setting.read(settings); read && read->warnings.empty()) return *read;
      }
    }
    return std::nullopt;
  }

  std::vector<node_config> configs;
  std::map<std::string, config::table> tables;
};

void check_variable(const subject& setting, given_settings file, const config::value& value) {
  const environment variables{{setting.variable, as_variable(value)}};
  file.erase(setting.name);
  const auto read = setting.read(file, variables);
  if (setting.table.free_key) {
    REQUIRE_FALSE(read);
    CHECK(read.error().front().context == setting.variable);
    return;
  }
  REQUIRE(read);
  CHECK(setting.has(*read, value));
  CHECK(read->warnings.empty());
  for (const auto& other : candidates(setting.key.written)) {
    if (config::values stored; !setting.key.store(stored, other) || setting.has(*read, other)) continue;
    file[setting.name] = {other};
    const auto overridden = setting.read(file, variables).value();
    CHECK(setting.has(overridden, value));
    CHECK(setting.is_named_in(overridden.warnings));
    break;
  }
}

void check_reload(const subject& setting, const node_config& next, const config::value& value) {
  auto running = next;
  auto previous = values_of(next);
  setting.key.copy(previous, {});
  set_values(running, previous);
  running.given.erase(setting.name);
  const auto changes = compare_configs(running, next, whole_program());
  CHECK(changes.live.size() + changes.after_restart.size() + changes.ignored.size() == 1);
  take_up(running, next, whole_program());
  if (setting.has(running, value))
    CHECK(setting.is_named_in(changes.live));
  else
    CHECK((setting.is_named_in(changes.after_restart) || setting.is_named_in(changes.ignored)));
}

/// Returns what happens if it is the only key.
std::string check_alone(const subject& setting, const config::value& value) {
  const auto read = setting.read({{setting.name, {value}}});
  if (!read) return "rejected";
  const bool needs_nothing = std::ranges::any_of(unconditional, [&](const key_selection& selection) {
    return selection.has_table(setting.table.name) && selection.has_key(setting.key.name);
  });
  CHECK(setting.is_named_in(read->warnings) != needs_nothing);
  return needs_nothing ? "applied" : "reported";
}

TEST_CASE("settings: a change of any key by file, variable or reload is applied or reported by name") {
  const declarations declared;
  std::map<std::string, int> outcomes;
  for (const auto& entry : declared.tables)
    for (const auto& key : entry.second.keys) {
      const subject setting{entry.second, key};
      CAPTURE(setting.name);
      const auto effective = declared.config_with_effect(setting);
      CHECK_MESSAGE(effective.has_value(), "extend candidates() or enabling_configs");
      if (!effective) continue;
      const auto& value = effective->given.at(setting.name).value;
      CHECK(setting.is_change(value));
      CHECK(setting.has(*effective, value));
      check_variable(setting, effective->given, value);
      check_reload(setting, *effective, value);
      ++outcomes[check_alone(setting, value)];
    }
  MESSAGE("as the only key: " << outcomes["applied"] << " applied, " << outcomes["reported"] << " reported, "
                              << outcomes["rejected"] << " rejected");
}

TEST_CASE("settings: every repeated table is tested, and the rules name only declared tables and keys") {
  const declarations declared;
  const auto exists = [&](const key_selection& selection) {
    return std::ranges::any_of(declared.tables, [&](const auto& entry) {
      return selection.has_table(entry.first) && (selection.keys == "*" || find_key(entry.second, selection.keys));
    });
  };
  const auto check_names = [&](const key_selection& selection) {
    for (const auto& table : split(selection.tables, ' ')) CHECK_MESSAGE(exists({table, "*"}), table);
    for (const auto& key : split(selection.keys, ' '))
      CHECK_MESSAGE(exists({selection.tables, key.substr(key.starts_with('-') ? 1 : 0)}), key);
  };
  for (const auto& [name, table] : declared.tables)
    if (table.subtable) check_names({name + ".NAME", ""});
  for (const auto& rule : effect_rules()) check_names(rule.selected);
  for (const auto& rule : first_start_rules()) check_names(rule.selected);
  for (const auto& rule : sharing_rules()) check_names(rule.selected);
}

}  // namespace bv::tools::every_setting_tests
