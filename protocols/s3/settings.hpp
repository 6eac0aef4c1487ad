#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <stop_token>
#include <string>
#include <string_view>

#include "base/config/table.hpp"
#include "protocols/s3/archive.hpp"

namespace bv::s3 {

inline constexpr std::string_view url_scheme = "s3://";
inline constexpr std::uint64_t bytes_per_mb = 1'000'000;

/// A bucket with a prefix, or a folder, or neither.
struct location {
  std::string bucket_name;
  std::string prefix;       ///< without a slash at either end
  std::string folder = {};  ///< absolute, without a slash at its end
  [[nodiscard]] bool empty() const { return bucket_name.empty() && folder.empty(); }
  friend bool operator==(const location&, const location&) = default;
};

/// `s3://BUCKET[/PREFIX]` or an absolute path. Error `config_value`.
result<location> parse_location(std::string_view url);
std::string to_url(const location& place);
/// Error `backup_inside_data_dir`.
result<void> check_apart(const location& place, const std::string& data_dir);

enum class addressing_style : std::uint8_t { path, virtual_host };

/// The table `[backup]`.
struct settings {
  location url;
  std::string endpoint, region;  ///< empty: from the environment
  addressing_style addressing = addressing_style::path;
  bool insecure = false;
  std::string authority;
  /// Their locations (access/config/secrets.hpp). Without an access key ID, all three come from the environment.
  std::string access_key_id, secret_access_key, session_token;
  std::string schedule, zone;
  bool continuous = false;
  std::chrono::milliseconds interval{30'000};
  std::size_t keep = retention_policy{}.keep;
  std::chrono::days keep_days{0};
  std::int64_t rate_mb = 0;
  std::uint64_t part_mb = 16;
  std::chrono::milliseconds timeout{120'000};
  std::chrono::milliseconds retry_time{600'000};
};

/// The rule for full backups; empty if they are made only on request.
std::string schedule_of(const settings& chosen);

config::table table();

/// The value of an environment variable; empty if it is not set.
using variable_reader = std::function<std::string(const char* name)>;
std::string process_variable(const char* name);

/// The server that has the bucket. There is no default. Error `config_value`.
result<http_client::address> server_of(const settings& chosen, const std::string& bucket_name,
                                       const variable_reader& variable);

/// Reads the credentials, unless backups are off or they are in Vault. Error `secret_unavailable`.
result<void> check_local_credentials(const config::values& config);

struct archive_options {
  std::stop_token stop = {};
  retry_listener on_retry = {};
  bool waits_for_outages = true;  ///< if not, a request gets only the minimum number of attempts
};

/// Connects at the first request. Credentials come from the config's secrets or from the AWS_* variables, and from
/// nowhere else. Errors: those of server_of(); requests fail with `secret_unavailable` if there are no credentials.
result<archive> open_archive(const config::values& config, const location& place, const archive_options& use = {},
                             const variable_reader& variable = process_variable);

}  // namespace bv::s3
