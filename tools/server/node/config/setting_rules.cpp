// The cases in which a valid setting does not do what it says. They are warnings, because such configs start on released
// versions. A contradiction that no release accepts belongs in its table's check instead.
#include "tools/server/node/config/setting_rules.hpp"

#include <algorithm>

#include "base/text/split.hpp"
#include "protocols/http/settings.hpp"
#include "protocols/mqtt/settings.hpp"
#include "protocols/tracing/settings.hpp"
#include "tools/server/node/config/program.hpp"

namespace bv::tools {
namespace {

using rule_condition = effect_rule::condition;

/// In these conditions, an empty `table` is the one that is being checked.
rule_condition when_equal(const char* key, config::value value, std::string_view table = {}) {
  return [=](const setting_index& settings, const std::string& own) {
    return settings.equals(table.empty() ? std::string_view(own) : table, key, value);
  };
}

rule_condition when_off(std::string_view table = {}) { return when_equal("enabled", false, table); }

rule_condition when_default(const char* keys, std::string_view table = {}) {
  return [=](const setting_index& settings, const std::string& own) {
    return std::ranges::none_of(split(keys, ' '), [&](const std::string& key) {
      return settings.is_set(table.empty() ? std::string_view(own) : table, key);
    });
  };
}

rule_condition when_scheme(const char* key, const char* scheme) {
  return [=](const setting_index& settings, const std::string& own) {
    return settings.given_text(own, key).starts_with(scheme);
  };
}

template <class Options, class Predicate>
rule_condition when_options(Predicate predicate) {
  return [=](const setting_index& settings, const std::string&) { return predicate(settings.of<Options>()); };
}

template <class Options, class Member, class Limit>
rule_condition when_above(Member Options::*member, Limit Options::*limit) {
  return when_options<Options>([=](const Options& options) { return options.*member > options.*limit; });
}

bool lacks_connectors(const setting_index& settings, const std::string& table) {
  const auto protocol = table.substr(0, table.find('.'));
  return !settings.has_table(protocol + ".out.NAME") && !settings.has_table(protocol + ".in.NAME");
}

bool lacks_sample_data(const setting_index& settings, const std::string&) {
  return std::ranges::all_of(*settings.hosted().domains,
                             [](const domain& hosted) { return hosted.sample_data.empty(); });
}

bool lacks_tls_port(const setting_index& settings, const std::string&) {
  return std::ranges::none_of(*settings.hosted().protocols, [&](const edge::protocol& protocol) {
    const auto& table = protocol.settings.name;
    return protocol.listens && !settings.equals(table, "enabled", false) && !settings.equals(table, "insecure", true);
  });
}

bool lacks_access_servers(const setting_index& settings, const std::string&) {
  return !settings.is_set("access", "issuers") && !settings.is_set("vault", "url") &&
         !settings.is_set("mail", "smtp") && !settings.has_table("sso.NAME");
}

bool has_smtp_server(const setting_index& settings, const std::string& table) { return settings.is_set(table, "smtp"); }

bool has_payment_provider(const setting_index& settings, const std::string&) {
  return settings.is_on("stripe") || settings.is_on("soap");
}

bool exceeds_way_back(const setting_index& settings, const std::string& table) {
  const auto own = config::parse_age(settings.given_text(table, "way_back"));
  return own && *own > settings.of<runtime::retention_options>().way_back;
}

}  // namespace

std::vector<effect_rule> effect_rules() {
  constexpr auto reduced = "is reduced";
  constexpr auto http_is_off = "[http] enabled is false", dev_mode = R"([auth] mode is "dev")";
  const auto in_dev_mode = when_equal("mode", std::string("dev"), "auth");
  return {
      {{"http websocket graphql web rpc caf mqtt stripe soap soap.gateway", "* -enabled"},
       when_off(),
       "its table does not have enabled = true"},
      {{"websocket graphql grpc web", "*"}, when_off("http"), http_is_off},
      {{"node", "stop_delay_ms"}, when_off("http"), http_is_off},
      {{"node", "sample_data"}, lacks_sample_data, "no application in [node] apps has sample data"},
      {{"http", "hsts_s"}, when_default("certificate", "tls"), "[tls] has no certificate"},
      {{"tls", "*"}, lacks_tls_port, "every client port is disabled or has insecure = true"},
      {{"runtime", "remember_for_hours"},
       [](const setting_index& settings, const std::string& table) {
         return settings.given(table, "remember_for_s") != nullptr;
       },
       "remember_for_s is set"},
      {{"ingestion", "profiles"}, when_off("mqtt"), "[mqtt] enabled is false"},

      {{"cluster", "* -seeds -shards -replicas"},
       when_default("seeds"),
       "a node without [cluster] seeds is a single node"},
      {{"node", "zone"}, when_default("seeds", "cluster"), "a node without [cluster] seeds is a single node"},
      {{"region", "* -name"}, when_default("name"), "[region] name is not set"},

      {{"rates", "*"}, in_dev_mode, dev_mode},
      {{"door", "exempt_roles"}, in_dev_mode, dev_mode},
      {{"access", "* -authority -tenants -policies"}, in_dev_mode, dev_mode},
      {{"tls", "client_authority device_certificates"}, in_dev_mode, dev_mode, "does not authenticate callers"},
      {{"access", "sign_up token_algorithm token_life_s session_days"},
       when_equal("provider", false),
       "[access] provider is false"},
      {{"access", "sign_up"}, when_equal("local_login", false), "[access] local_login is false"},
      {{"access", "issuer_refetch_s"}, when_default("issuers"), "[access] issuers is empty"},
      {{"access", "authority"},
       lacks_access_servers,
       "it applies only to [access] issuers, [sso], [vault] and [mail] smtp"},
      {{"vault", "redirect_hosts refresh_s"}, when_default("url"), "[vault] url is not set"},

      {{"mail", "ehlo_name user password"}, when_default("smtp"), "[mail] smtp is not set"},
      {{"mail", "password"}, when_default("user"), "[mail] user is not set"},
      {{"mail", "folder"}, has_smtp_server, "emails are sent to [mail] smtp"},
      {{"outbound", "no_proxy"}, when_default("proxy"), "[outbound] proxy is not set"},
      {{"services.NAME soap", "authority"}, when_scheme("url", "http://"), "its url does not use https"},
      {{"services.NAME", "insecure"}, when_scheme("url", "https://"), "its url uses https"},
      {{"remote", "* -aggregates -manifests"},
       when_default("aggregates manifests"),
       "[remote] has no aggregates or manifests"},
      {{"remote", "contracts"}, when_default("manifests"), "[remote] manifests is empty"},
      {{"payments", "* -allow_mock"}, has_payment_provider, "[stripe] or [soap] replaces the mock"},

      {{"tracing", "* -enabled"},
       when_options<tracing::settings>(std::not_fn(&tracing::settings::records)),
       "tracing is disabled or has no endpoint"},
      {{"tracing", "* -enabled -sample_ratio -parent_based -recent_spans_max"},
       when_default("otlp_endpoint zipkin_endpoint"),
       "[tracing] has no endpoint"},
      {{"tracing", "otlp_headers"}, when_default("otlp_endpoint"), "[tracing] otlp_endpoint is not set"},
      {{"tracing", "zipkin_headers"}, when_default("zipkin_endpoint"), "[tracing] zipkin_endpoint is not set"},

      // `bv admin restore --from` uses the other keys without a url.
      {{"backup", "keep keep_days rate_mb"}, when_default("url"), "[backup] url is not set"},
      {{"backup", "zone"}, when_default("schedule continuous"), "[backup] schedule is not set"},
      {{"backup", "interval_ms"}, when_equal("continuous", false), "[backup] continuous is off"},
      {{"backup",
        "endpoint region addressing insecure authority access_key_id secret_access_key session_token "
        "timeout_ms retry_ms"},
       when_scheme("url", "/"),
       "[backup] url is a directory"},
      {{"backup", "keep_days"}, when_equal("keep", std::int64_t{0}), "keep = 0 keeps all backups"},
      {{"backup", "authority"}, when_scheme("endpoint", "http://"), "its endpoint does not use https"},
      {{"backup", "insecure"}, when_scheme("endpoint", "https://"), "its endpoint uses https"},

      {{"amqp kafka kafka.properties postgres", "*"}, lacks_connectors, "no connector is declared for it"},
      {{"amqp kafka postgres", "insecure"}, when_equal("tls", true), "its table has tls = true"},
      {{"amqp.out.NAME kafka.out.NAME", "source"},
       when_default("envelope"),
       "only CloudEvents envelopes have a source"},
      {{"amqp.in.NAME", "single_active_consumer"}, when_equal("declare", false), "its table has declare = false"},

      {{"http", "threads"},
       when_options<http::settings>([](const auto& options) { return options.threads > http::io_threads_max; }),
       "the HTTP server uses at most 64 threads",
       reduced},
      {{"tracing", "batch_spans_max"},
       when_above(&tracing::settings::batch_spans_max, &tracing::settings::queue_spans_max),
       "queue_spans_max is lower",
       reduced},
      {{"mqtt", "queue_bytes_max"},
       when_above(&mqtt::settings::queue_bytes_max, &mqtt::settings::all_queues_bytes_max),
       "all_queues_bytes_max is lower",
       reduced},
      {{"door", "caller_percent"},
       when_above(&edge::shares::caller_percent, &edge::shares::all_percent),
       "all_percent is lower",
       reduced},
      {{"door", "wire_percent"},
       when_above(&edge::shares::wire_percent, &edge::shares::all_percent),
       "all_percent is lower",
       reduced},
      {{"telemetry", "way_back"}, exceeds_way_back, "[retention] way_back is shorter", reduced},
  };
}

std::span<const first_start_rule> first_start_rules() {
  static constexpr first_start_rule rules[] = {
      {{"cluster", "shards"}, "restore the previous value, or the node will not start"},
      {{"cluster", "replicas"}, "run `bv admin replicas` unless you already have, then restart the node"},
      {{"cluster", "copies"}, "run `bv admin copies` unless you already have, then restart the node"},
      {{"region", "starts_as"}, "change the role with `bv region`"},
      {{"amqp.out.NAME kafka.out.NAME postgres.out.NAME", "start"}, "send earlier events with `bv connectors replay`"},
  };
  return rules;
}

/// Not listed: paths, secret references and addresses, which may differ between machines; live keys, because nodes
/// compare when they connect; and `apps`, `shards`, `replicas` and `copies`, which have their own checks.
std::span<const sharing_rule> sharing_rules() {
  static constexpr sharing_rule rules[] = {
      {{"retention", "*"}, sharing_scope::both_regions},
      {{"shop limits telemetry", "*"}, sharing_scope::both_regions},
      {{"stripe soap", "enabled shop"}, sharing_scope::both_regions},
      {{"runtime", "remember_for_hours"}, sharing_scope::both_regions},
      {{"sagas", "*"}, sharing_scope::both_regions},
      {{"auth", "mode"}, sharing_scope::both_regions},
      {{"auth", "operators"}},
      {{"access", "url provider sign_up local_login guests issuers tenants roles key_days key_notice_s"}},
      {{"sso.NAME", "* -client_secret -title"}},
      {{"node", "clock_tolerance_ms placement_keys"}},
      {{"storage", "durability"}},
      {{"cluster", "dead_node_timeout_s"}},
      {{"region", "name number deployment writes"}},
      {{"backup", "url schedule zone keep keep_days continuous interval_ms"}},
      {{"letters ingestion", "*"}},
      {{"services.NAME", ""}},
      {{"amqp.out.NAME amqp.in.NAME kafka.out.NAME kafka.in.NAME postgres.out.NAME", "* -window_records"}},
  };
  return rules;
}

}  // namespace bv::tools
