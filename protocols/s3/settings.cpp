#include "protocols/s3/settings.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <memory>

#include "base/schema/validation.hpp"
#include "base/text/split.hpp"
#include "protocols/access/config/secrets.hpp"
#include "protocols/http_client/authorities.hpp"
#include "protocols/http_client/guard.hpp"
#include "protocols/s3/folder_store.hpp"
#include "runtime/clock.hpp"
#include "sagas/engine/schedules/rule.hpp"
#include "storage/backup/back_up.hpp"

namespace bv::s3 {
namespace {

/// Leaves room for the backup's name and a file's name within the 1,024 bytes of a key.
constexpr std::size_t s3_url_size_max = 700;
/// Every check of the bucket starts with a list, so a storage that does not respond is reported within two minutes.
constexpr std::chrono::milliseconds s3_list_timeout_max{20'000};
/// The largest manifest.
constexpr std::uint64_t s3_response_size_bytes_min = std::uint64_t{64} << 20;

result<location> parse_optional_location(std::string_view url) {
  if (url.empty()) return location{};
  return parse_location(url);
}

/// The error does not repeat the text, which may contain a password.
result<std::string> parse_s3_endpoint(std::string_view text) {
  const auto url = http_client::parse_foreign_url(text);
  if (url && url->target == "/") return std::string(text);
  return config::refused("the endpoint must be https://HOST[:PORT], without a user name, a bucket or a path");
}

result<std::string> parse_s3_region(std::string_view text) {
  if (schema::pattern("[A-Za-z0-9_-]{1,64}").matches(text)) return std::string(text);
  return config::refused("the region must be a name such as \"eu-central-1\"");
}

/// The rule and its zone are checked together.
result<std::string> unchecked_schedule_text(std::string_view text) { return std::string(text); }

/// A Kubernetes secret that was made with `echo` ends with a line break.
std::string without_surrounding_space(std::string text) {
  constexpr const char* space = " \t\r\n";
  text.erase(text.find_last_not_of(space) + 1);
  return text.erase(0, text.find_first_not_of(space));
}

std::string setting_or_variable(const std::string& setting, const variable_reader& variable, const char* name,
                                const char* other_name) {
  if (!setting.empty()) return setting;
  const auto value = variable(name);
  return without_surrounding_space(value.empty() ? variable(other_name) : value);
}

result<std::string> signing_region(const settings& chosen, const variable_reader& variable) {
  const auto region = setting_or_variable(chosen.region, variable, "AWS_REGION", "AWS_DEFAULT_REGION");
  return parse_s3_region(region.empty() ? "us-east-1" : region);
}

/// The storage would only report a wrong signature.
result<credentials> checked_credentials(credentials keys) {
  for (auto* text : {&keys.access_key_id, &keys.secret_access_key, &keys.session_token}) {
    *text = without_surrounding_space(std::move(*text));
    const bool is_quoted =
        text->size() > 1 && text->front() == text->back() && (text->front() == '"' || text->front() == '\'');
    if (is_quoted || std::ranges::any_of(*text, [](unsigned char c) { return c < ' ' || c > '~'; }))
      return failure(error_kind::unavailable, "secret_unavailable",
                     "an S3 credential is in quotes, or has a control character or one that is not ASCII");
  }
  return keys;
}

result<credentials> read_s3_credentials(const settings& chosen, access::secrets& secrets,
                                        const variable_reader& variable) {
  credentials keys;
  if (chosen.access_key_id.empty()) {
    keys = {variable("AWS_ACCESS_KEY_ID"), variable("AWS_SECRET_ACCESS_KEY"), variable("AWS_SESSION_TOKEN")};
    if (!keys.access_key_id.empty() && !keys.secret_access_key.empty()) return keys;
    return failure(error_kind::unavailable, "secret_unavailable",
                   "set [backup] access_key_id and secret_access_key, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  }
  BV_ASSIGN(keys.access_key_id, secrets.read(chosen.access_key_id));
  BV_ASSIGN(keys.secret_access_key, secrets.read(chosen.secret_access_key));
  if (chosen.session_token.empty()) return keys;
  BV_ASSIGN(keys.session_token, secrets.read(chosen.session_token));
  return keys;
}

config::problems check_backup_table(const config::values& all) {
  const auto& chosen = all.of<settings>();
  config::problems problems;
  const auto require = [&](bool holds, const char* key, std::string message) {
    if (!holds) problems.push_back({error_kind::invalid, "config_value", std::move(message), key});
  };
  const bool has_key = !chosen.access_key_id.empty();
  require(!has_key || !chosen.secret_access_key.empty(), "access_key_id", "it needs secret_access_key");
  require(has_key || chosen.secret_access_key.empty(), "secret_access_key", "it needs access_key_id");
  require(has_key || chosen.session_token.empty(), "session_token", "it needs access_key_id");
  const bool has_vault = !all.of<access::vault_settings>().url.empty();
  require(has_vault || !chosen.access_key_id.starts_with("vault:"), "access_key_id", "the config has no [vault]");
  require(has_vault || !chosen.secret_access_key.starts_with("vault:"), "secret_access_key",
          "the config has no [vault]");
  require(has_vault || !chosen.session_token.starts_with("vault:"), "session_token", "the config has no [vault]");
  if (schedule_of(chosen).empty()) return problems;
  require(!chosen.url.empty(), chosen.schedule.empty() ? "continuous" : "schedule", "it needs url");
  if (const auto rule = sagas::schedule::time_rule::parse(schedule_of(chosen), chosen.zone); !rule) {
    const bool is_zone_wrong = rule.error().code == "schedule_zone_unknown";
    require(false, is_zone_wrong ? "zone" : "schedule", rule.error().message);
  }
  return problems;
}

config::problems check_backup_connection(const settings& chosen) {
  if (chosen.url.bucket_name.empty()) return {};
  if (const auto server = server_of(chosen, chosen.url.bucket_name, process_variable); !server)
    return {{error_kind::invalid, "config_value", server.error().message, "url"}};
  if (const auto region = signing_region(chosen, process_variable); !region)
    return {{error_kind::invalid, "config_value", region.error().message, "url"}};
  if (chosen.authority.empty()) return {};
  const auto session = http_client::authorities(chosen.authority).session_with("example.com");
  if (session) return {};
  return {{error_kind::invalid, "config_value", session.error().message, "authority"}};
}

}  // namespace

result<location> parse_location(std::string_view url) {
  if (url.starts_with('/')) {
    auto folder = std::filesystem::path(url).lexically_normal().string();
    folder.erase(folder.find_last_not_of('/') + 1);
    if (!folder.empty()) return location{.bucket_name = {}, .prefix = {}, .folder = std::move(folder)};
  }
  const schema::pattern valid("s3://[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/[A-Za-z0-9_=-][A-Za-z0-9._=-]*)*/?");
  if (url.size() > s3_url_size_max || !valid.matches(url))
    return config::refused(
        "it must be the absolute path of a directory, or s3://BUCKET[/PREFIX] with at most 700 characters; the prefix "
        "can have letters, digits, '.', '_', '=', '-' and '/'");
  auto segments = split(url.substr(url_scheme.size()), '/');
  auto bucket_name = segments.front();
  segments.erase(segments.begin());
  return location{std::move(bucket_name), join(segments, "/")};
}

std::string to_url(const location& place) {
  if (!place.folder.empty()) return place.folder;
  return std::string(url_scheme) + place.bucket_name + (place.prefix.empty() ? "" : "/") + place.prefix;
}

std::string schedule_of(const settings& chosen) {
  // Without new bases, nothing would ever leave the archive.
  return chosen.schedule.empty() && chosen.continuous ? "0 3 * * 0" : chosen.schedule;
}

result<void> check_apart(const location& place, const std::string& data_dir) {
  return place.folder.empty() ? result<void>() : storage::check_outside_data_dir(place.folder, data_dir);
}

config::table table() {
  const auto secret = config::text("file:PATH, env:NAME or vault:MOUNT/PATH#FIELD", access::parse_secret_place);
  config::table made =
      config::table_of<settings>("backup")
          .key("url", config::text("s3://BUCKET[/PREFIX] or an absolute path", parse_optional_location), &settings::url)
          .key("endpoint", config::text("https://HOST[:PORT]", parse_s3_endpoint), &settings::endpoint)
          .key("region", config::text("a region", parse_s3_region), &settings::region)
          .key(
              "addressing",
              config::choice<addressing_style>(R"("path" or "virtual")", {{"path", addressing_style::path},
                                                                          {"virtual", addressing_style::virtual_host}}),
              &settings::addressing)
          .key("insecure", config::boolean(), &settings::insecure)
          .key("authority", config::file(), &settings::authority)
          .key("access_key_id", secret, &settings::access_key_id)
          .key("secret_access_key", secret, &settings::secret_access_key)
          .key("session_token", secret, &settings::session_token)
          .key("schedule", config::text("a schedule rule", unchecked_schedule_text), &settings::schedule)
          .key("zone", config::text("an IANA time zone", unchecked_schedule_text), &settings::zone)
          .key("continuous", config::boolean(), &settings::continuous)
          .key("interval_ms", config::span<std::chrono::milliseconds>(100, 3'600'000), &settings::interval)
          .key("keep", config::integer(0, 1000), &settings::keep)
          .key("keep_days", config::span<std::chrono::days>(0, 3650), &settings::keep_days)
          .key("rate_mb", config::integer(0, 1'000'000), &settings::rate_mb)
          .key("part_mb", config::integer(6, 256), &settings::part_mb)  // S3 requires 5 MiB
          .key("timeout_ms", config::span<std::chrono::milliseconds>(100, 600'000), &settings::timeout)
          .key("retry_ms", config::span<std::chrono::milliseconds>(0, 21'600'000), &settings::retry_time)
          .files(check_backup_connection);
  made.check = check_backup_table;
  return made;
}

std::string process_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value ? value : "";
}

result<http_client::address> server_of(const settings& chosen, const std::string& bucket_name,
                                       const variable_reader& variable) {
  const auto endpoint = setting_or_variable(chosen.endpoint, variable, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
  if (endpoint.empty()) return config::refused("set [backup] endpoint or AWS_ENDPOINT_URL to the storage's URL");
  BV_TRY(parse_s3_endpoint(endpoint));
  if (!chosen.insecure && !http_client::parse_trusted_url(endpoint))
    return config::refused("the endpoint must use https unless it is local or [backup] insecure is true");
  BV_ASSIGN(auto url, http_client::parse_foreign_url(endpoint));
  if (chosen.addressing == addressing_style::virtual_host) url.server.host.insert(0, bucket_name + ".");
  return std::move(url.server);
}

result<void> check_local_credentials(const config::values& config) {
  const auto& chosen = config.of<settings>();
  const std::array references{chosen.access_key_id, chosen.secret_access_key, chosen.session_token};
  const auto is_in_vault = [](const std::string& reference) { return reference.starts_with("vault:"); };
  if (chosen.url.bucket_name.empty() || std::ranges::any_of(references, is_in_vault)) return {};
  access::secrets secrets({}, {}, [](const error&) {});
  BV_TRY(read_s3_credentials(chosen, secrets, process_variable).and_then(checked_credentials));
  return {};
}

result<archive> open_archive(const config::values& config, const location& place, const archive_options& use,
                             const variable_reader& variable) {
  const auto& chosen = config.of<settings>();
  const auto part_size_bytes = chosen.part_mb * bytes_per_mb;
  if (!place.folder.empty()) return archive(std::make_unique<folder_store>(place.folder), "", part_size_bytes);
  BV_ASSIGN(const auto server, server_of(chosen, place.bucket_name, variable));
  const auto connection = std::make_shared<http_client::connection>(
      server, http_client::options{.within = chosen.timeout,
                                   .body_size_bytes_max = std::max(part_size_bytes, s3_response_size_bytes_min),
                                   .authority = chosen.authority,
                                   .proxy = config.of<http_client::outbound_settings>().proxy});
  // A secret that cannot be read fails the request, and the caller reports that.
  const auto secrets = std::make_shared<access::secrets>(config.of<access::vault_settings>(),
                                                         config.of<access::settings>().authority, [](const error&) {});
  bucket_options options;
  options.host = http_client::host_field_of(server);
  if (chosen.addressing == addressing_style::path) options.path = "/" + place.bucket_name;
  BV_ASSIGN(options.region, signing_region(chosen, variable));
  options.read_credentials = [chosen, secrets, variable] {
    return read_s3_credentials(chosen, *secrets, variable).and_then(checked_credentials);
  };
  options.send = [connection, stop = use.stop,
                  list_timeout = std::min(chosen.timeout, s3_list_timeout_max)](const http_client::request& request) {
    if (request.target.find("list-type=") == std::string::npos) return connection->ask_unless_stopped(request, stop);
    auto listing = request;
    listing.within = list_timeout;
    return connection->ask_unless_stopped(listing, stop);
  };
  options.now = [] { return runtime::system_clock().now(); };
  options.stop = use.stop;
  options.on_retry = use.on_retry;
  if (use.waits_for_outages) options.retry_time = chosen.retry_time;
  return archive(bucket(std::move(options)), place.prefix, part_size_bytes);
}

}  // namespace bv::s3
