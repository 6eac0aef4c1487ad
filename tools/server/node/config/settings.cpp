#include "tools/server/node/config/settings.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "protocols/cluster/certificates/certificates.hpp"
#include "protocols/edge/door/limit_settings.hpp"
#include "protocols/edge/sagas/outbound.hpp"
#include "protocols/http/settings.hpp"
#include "sagas/engine/saga_settings.hpp"
#include "tools/server/node/config/cluster_table.hpp"
#include "tools/server/node/config/region_settings.hpp"

namespace bv::tools {
namespace {

using config::integer;
using config::refused;
using config::span;
using config::table_of;
using std::chrono::milliseconds;

result<std::string> parse_id(std::string_view id) {
  const auto allowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_' ||
           c == '-';
  };
  if (!id.empty() && id.size() <= 64 && std::ranges::all_of(id, allowed)) return std::string(id);
  return refused("\"" + std::string(id) +
                 "\" is not a valid node id; it must be 1 to 64 of letters, digits, '.', '_' and '-'");
}

result<std::string> parse_zone(std::string_view zone) {
  if (zone.empty() || parse_id(zone)) return std::string(zone);
  return refused(config::quoted(zone) +
                 " is not a valid zone; it must be 1 to 64 of letters, digits, '.', '_' and '-'");
}

result<std::string> parse_data_dir(std::string_view folder) {
  if (folder.empty()) return refused("it must name a directory");
  BV_TRY(config::check_path(folder));
  return std::string(folder);
}

/// with_apps() checks the names. `none` is accepted as in --apps.
result<app_names> parse_apps(const app_names& names) { return names == app_names{"none"} ? app_names() : names; }

config::table node_table() {
  config::table table =
      table_of<node_settings>("node")
          .key("id", config::text("1 to 64 of letters, digits, '.', '_' and '-'", parse_id), &node_settings::id)
          .key("zone", config::text("up to 64 of letters, digits, '.', '_' and '-'", parse_zone), &node_settings::zone)
          .key("data_dir", config::text("a directory; created if missing", parse_data_dir), &node_settings::data_dir)
          .key("apps", config::list("a list of applications; [] for none", parse_apps), &node_settings::apps)
          .key("sample_data", config::boolean(), &node_settings::sample_data)
          .key("threads", integer(0, 256, "0 (one for each core) to 256"), &node_settings::threads)
          .key("placement_keys", config::boolean(), &node_settings::placement_keys)
          .key("clock_tolerance_ms", span<milliseconds>(2'000, 315'360'000'000), &node_settings::clock_tolerance)
          .key("stop_delay_ms", span<milliseconds>(0, 600'000), &node_settings::stop_delay);
  table.check = [](const config::values& all) {
    std::vector<error> found;
    if (all.of<node_settings>().placement_keys && all.of<storage_settings>().format < 2)
      found.push_back(
          {error_kind::invalid, "config_value",
           "an earlier release cannot read IDs with a placement key; remove this setting or [storage] format = 1",
           "placement_keys"});
    return found;
  };
  return table;
}

result<std::string> parse_region_name(std::string_view name) {
  if (const auto checked = cluster::check_region_name(name); !checked) return refused(checked.error().message);
  return std::string(name);
}

result<std::string> parse_region_url(std::string_view url) {
  constexpr std::size_t url_size_bytes_max = 256;
  const bool has_scheme = url.starts_with("https://") || url.starts_with("http://");
  const bool is_plain = std::ranges::all_of(url, [](char c) { return c > ' ' && c < '\x7f'; });
  if (has_scheme && is_plain && !url.ends_with("//") && url.size() <= url_size_bytes_max) return std::string(url);
  return refused(config::quoted(url) + " is not a URL of at most 256 bytes, such as https://west.example.com");
}

config::problems check_region(const config::values& all) {
  constexpr std::size_t link_name_size_bytes_max = 64;
  const auto& region = all.of<region_settings>();
  config::problems found;
  const auto require = [&](bool holds, const char* why, const char* key = "") {
    if (!holds) found.push_back({error_kind::invalid, "config_value", why, key});
  };
  if (!region.wanted()) {
    require(!region.number && !region.starts_as_primary && region.deployment.empty() && region.nodes.empty(),
            "it is required, because the other keys have no effect without it", "name");
    return found;
  }
  require(region.number.has_value(), "it is required: 0 in one region and 1 in the other", "number");
  require(!region.deployment.empty(), "it is required, and must be the same in both regions", "deployment");
  require(region.starts_as_primary.has_value(), R"(it is required: "primary" or "follower")", "starts_as");
  require(!region.nodes.empty(), "it must list the region addresses of all nodes of both regions", "nodes");
  require(region.listen.port != 0, "it needs a fixed port, because other nodes connect to it", "listen");
  require(region.link_name(all.of<node_settings>().id).size() <= link_name_size_bytes_max,
          "together with [node] id it must have at most 63 characters", "name");
  const auto files = std::ranges::count_if(std::array{&region.certificate, &region.key, &region.authority},
                                           [](const auto* file) { return !file->empty(); });
  require(region.insecure || files == 3,
          "the links between regions need certificate, key and authority (create them with `bv admin ca issue "
          "--region`), or insecure = true on a trusted private network");
  require(!region.insecure || files == 0, "insecure = true and certificates contradict each other");
  return found;
}

config::table region_table() {
  const auto name = [] { return config::text("1 to 32 lowercase letters, digits and '-'", parse_region_name); };
  config::table table =
      table_of<region_settings>("region")
          .key("name", name(), &region_settings::name)
          .key("number", integer(0, 1, "0 or 1"), &region_settings::number)
          .key("deployment", name(), &region_settings::deployment)
          .key("starts_as",
               config::choice<bool>(R"("primary" or "follower")", {{"primary", true}, {"follower", false}}),
               &region_settings::starts_as_primary)
          .key("listen", config::address(), &region_settings::listen)
          .key("bind", config::text("an IP address", parse_bind_address), &region_settings::bind)
          .key("nodes", config::list("a list of HOST:PORT of all nodes of both regions", parse_seeds),
               &region_settings::nodes)
          .key("insecure", config::boolean(), &region_settings::insecure)
          .key("certificate", config::file(), &region_settings::certificate)
          .key("key", config::file(), &region_settings::key)
          .key("authority", config::file(), &region_settings::authority)
          .key("url", config::text("a URL", parse_region_url), &region_settings::url)
          .key("switch_timeout_s", integer(1, 3600), &region_settings::switch_timeout_s)
          .key("link_timeout_ms", integer(1000, 60'000), &region_settings::link_timeout_ms)
          .key("writes", config::choice<bool>(R"("forward" or "reject")", {{"forward", true}, {"reject", false}}),
               &region_settings::forwards_writes);
  table.check = check_region;
  return table;
}

config::table storage_table() {
  using storage::durability;
  return table_of<storage_settings>("storage")
      .key("durability",
           config::choice<durability>("\"fsync\" or \"os\"", {{"fsync", durability::fsync}, {"os", durability::os}}),
           &storage_settings::durability)
      .key("format", integer(1, storage::data_format), &storage_settings::format)
      .key("scrub_interval_ms", span<milliseconds>(100, 86'400'000), &storage_settings::scrub_interval)
      .key("encryption_key_file", config::file(), &storage_settings::encryption_key_file);
}

/// "cart 90d": an aggregate type, and how long its events are kept.
result<runtime::retention_rule> parse_retention(std::string_view text) {
  const auto space = text.find(' ');
  if (space == text.npos || space == 0)
    return refused(config::quoted(text) +
                   " must name an aggregate type and how long its events are kept, such as \"cart 90d\"");
  BV_ASSIGN(const auto keep, config::parse_age(text.substr(space + 1)));
  return runtime::retention_rule{std::string(text.substr(0, space)), keep};
}

result<std::vector<runtime::retention_rule>> parse_rules(const std::vector<std::string>& texts) {
  std::vector<runtime::retention_rule> rules;
  for (const auto& text : texts) {
    BV_ASSIGN(auto rule, parse_retention(text));
    if (std::ranges::find(rules, rule.type, &runtime::retention_rule::type) != rules.end())
      return refused("\"" + rule.type + "\" is named twice");
    rules.push_back(std::move(rule));
  }
  return rules;
}

config::table retention_table() {
  using runtime::retention_options;
  return table_of<retention_options>("retention")
      .key("keep", config::list("a list of aggregate types and ages, such as [\"cart 90d\"]", parse_rules),
           &retention_options::rules)
      .key("way_back", config::text("a duration, such as \"24h\"", config::parse_age), &retention_options::way_back);
}

config::table runtime_table() {
  using runtime::limits;
  return table_of<limits>("runtime")
      .key("in_flight_per_shard_max", integer(1, 1'000'000), &limits::in_flight_per_shard_max)
      .key("live_entities_per_shard_max", integer(1, 100'000'000), &limits::live_entities_per_shard_max)
      .key("live_entities_bytes_max", integer(1 << 20, std::int64_t{1} << 40), &limits::live_entities_bytes_max)
      .key("idle_before_passivation_s", span<std::chrono::seconds>(1, 86'400), &limits::idle_before_passivation)
      .key("remember_for_hours", span<std::chrono::hours>(24, 8760), &limits::remember_for)
      .key("remember_for_s", span<std::chrono::seconds>(1, 31'536'000), &limits::remember_for)
      .key("default_deadline_ms", span<milliseconds>(10, 600'000), &limits::default_deadline);
}

config::table sagas_table() {
  using sagas::saga_settings;
  constexpr std::int64_t payload_size_bytes_min = 64 << 10;
  return table_of<saga_settings>("sagas")
      .key("payload_size_bytes_max", integer(payload_size_bytes_min, sagas::configurable_payload_size_bytes_max),
           &saga_settings::payload_size_bytes_max)
      .key("default_retry",
           config::choice<std::optional<sagas::retry_policy>>(
               R"("short" or "persistent")", {{"short", std::nullopt}, {"persistent", sagas::default_undo_retry}}),
           &saga_settings::workflow_retry);
}

/// The limits on a payload's way to its run follow `[sagas] payload_size_bytes_max`, unless the config sets them.
void make_room_for_payloads(node_config& config) {
  const auto& settings = std::as_const(config).of<sagas::saga_settings>();
  if (settings.payload_size_bytes_max == 0) return;
  const auto size_bytes = settings.command_size_bytes_max();
  config.runtime.command_size_bytes_max = std::max(config.runtime.command_size_bytes_max, size_bytes);
  if (size_bytes > std::as_const(config).of<http::settings>().bounds.body_size_bytes_max &&
      !config.given.contains("[http] body_size_bytes_max"))
    config.of<http::settings>().bounds.body_size_bytes_max = size_bytes;
}

result<std::vector<std::string>> parse_operators(const std::vector<std::string>& operators) {
  for (const auto& one : operators)
    if (!edge::believed_principal(one, "a user id")) return refused("\"" + one + "\" is not a valid user id");
  return operators;
}

config::table auth_table() {
  return table_of<auth_settings>("auth")
      .key("mode", config::choice<std::string>("\"dev\" or \"jwt\"", {{"dev", "dev"}, {"jwt", "jwt"}}),
           &auth_settings::mode)
      .key("operators", config::list("a list of user ids; [] for none", parse_operators), &auth_settings::operators)
      .key("trust_network", config::boolean(), &auth_settings::trust_network);
}

result<std::vector<std::string>> parse_roles(const std::vector<std::string>& roles) { return roles; }

config::table door_table() {
  using edge::shares;
  return table_of<shares>("door")
      .key("caller_percent", integer(1, 100), &shares::caller_percent)
      .key("wire_percent", integer(1, 100), &shares::wire_percent)
      .key("all_percent", integer(1, 100), &shares::all_percent)
      .key("address_percent", integer(1, 100), &shares::address_percent)
      .key("streams_per_caller_max", integer(1, 1'000'000), &shares::streams_per_caller_max)
      .key("exempt_addresses", config::list("a list of IP addresses and networks", edge::parse_networks),
           &shares::exempt_addresses)
      .key("exempt_roles", config::list("a list of roles", parse_roles), &shares::exempt_roles);
}

config::table log_table() {
  return table_of<log_settings>("log")
      .key("level",
           config::choice<log_level>("\"trace\", \"debug\", \"info\", \"warning\" or \"error\"",
                                     {{"trace", log_level::trace},
                                      {"debug", log_level::debug},
                                      {"info", log_level::info},
                                      {"warning", log_level::warning},
                                      {"error", log_level::error}}),
           &log_settings::level)
      .live()
      .key("format",
           config::choice<log_format>("\"text\" or \"json\"", {{"text", log_format::text}, {"json", log_format::json}}),
           &log_settings::format)
      .live();
}

/// The node's own tables, each with the part of the config that it is about.
template <class Config, class Do>
void each_own(Config& of, Do what) {
  what(of.node);
  what(of.cluster);
  what(of.storage);
  what(of.retention);
  what(of.runtime);
  what(of.auth);
  what(of.door);
  what(of.log);
}

}  // namespace

std::vector<config::table> tables_of(const program& of) {
  std::vector<config::table> all{node_table()};
  for (const auto& one : *of.protocols) {
    if (!one.settings.name.empty()) all.push_back(one.settings);
    all.insert(all.end(), one.more_settings.begin(), one.more_settings.end());
  }
  for (auto make : {cluster_table, region_table, storage_table, retention_table, runtime_table, sagas_table})
    all.push_back(make());
  for (const auto* service : outbound_services_of(*of.protocols)) all.push_back(service->settings);
  for (const auto& one : *of.domains)
    for (const auto& chosen : one.configurations) all.push_back(chosen.table);
  for (const auto& source : of.sources) all.push_back(source.settings);
  all.push_back(auth_table());
  all.push_back(door_table());
  all.push_back(log_table());
  return all;
}

std::vector<config::table> unused_tables_of(const program& of) {
  if (!of.catalog || !app_choice_of(*of.domains).is_explicit) return {};
  auto unused = tables_of(with_apps(of, of.catalog->available).value());
  const auto used = tables_of(of);
  std::erase_if(unused, [&](const config::table& table) {
    return std::ranges::count(used, table.name, &config::table::name) > 0;
  });
  return unused;
}

config::values values_of(const node_config& config) {
  auto all = config.others;
  each_own(config, [&]<class Part>(const Part& part) { all.of<Part>() = part; });
  return all;
}

void set_values(node_config& config, config::values all) {
  each_own(config, [&]<class Part>(Part& part) { part = std::as_const(all).template of<Part>(); });
  config.others = std::move(all);
  make_room_for_payloads(config);
}

void take_up(node_config& running, const node_config& read_again, const program& of) {
  auto now = values_of(running);
  const auto next = values_of(read_again);
  for (const auto& table : tables_of(of))
    for (const auto& key : table.keys)
      if (key.live) key.copy(now, next);
  // Others read the rest meanwhile; of the node's own only the log's keys are live.
  running.log = std::as_const(now).of<log_settings>();
  running.others = std::move(now);
}

result<runtime::settings> domain_settings(const node_config& config, const program& of) {
  runtime::settings all;
  for (const auto& one : *of.domains)
    for (const auto& chosen : one.configurations) {
      auto rows = chosen.rows(config.others);
      if (!rows)
        return failure(error_kind::invalid, "config_value", "[" + chosen.table.name + "]: " + rows.error().message);
      all.merge(*rows);
    }
  return all;
}

std::string environment_name(std::string_view table, std::string_view key) {
  auto name = std::string("BV_").append(table).append("_").append(key);
  std::ranges::transform(name, name.begin(),
                         [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; });
  std::ranges::replace_if(
      name, [](char c) { return c == '.' || c == '-'; }, '_');
  return name;
}

}  // namespace bv::tools
