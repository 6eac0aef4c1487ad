#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/config/listen_address.hpp"
#include "base/config/value.hpp"
#include "base/config/values.hpp"
#include "base/result.hpp"
#include "protocols/edge/door/auth_settings.hpp"
#include "protocols/edge/shares/shares.hpp"
#include "runtime/limits.hpp"
#include "runtime/log/retention.hpp"
#include "storage/store.hpp"

namespace bv::tools {

using config::listen_address;
using edge::auth_settings;
struct program;

enum class log_level { trace, debug, info, warning, error };
enum class log_format { text, json };

struct node_settings {
  std::string id = "node-1";
  std::string data_dir = ".bv";
  bool sample_data = false;
  std::uint32_t threads = 0;
  std::chrono::milliseconds stop_delay{0};
  std::optional<std::vector<std::string>> apps = {};  ///< nothing: the program's default
  std::chrono::milliseconds clock_tolerance{10'000};
  std::string zone = {};  ///< empty: none
  bool placement_keys = false;
};

struct cluster_settings {
  listen_address listen{"127.0.0.1", 9100};
  std::vector<std::string> seeds;
  std::uint16_t shards = 16;
  std::uint16_t replicas = 1;
  std::uint32_t dead_node_timeout_s = 300;  ///< 0: never
  std::uint32_t election_timeout_ms = 300;
  std::optional<std::uint32_t> link_timeout_ms = {};  ///< nothing: derived from the election timeout
  bool insecure = false;
  std::string certificate, key, authority;  ///< PEM files
  std::string bind;                         ///< an IP address; empty: the host of `listen`
  bool partial = false;                     ///< `copies = "replicas"`
  std::uint64_t move_bytes_per_s = 0;       ///< 0: unlimited
  /// The local address of the socket. Other nodes know this one by `listen`.
  [[nodiscard]] listen_address bound() const { return {bind.empty() ? listen.host : bind, listen.port}; }
  /// Without seeds a node is alone.
  [[nodiscard]] bool wanted() const { return !seeds.empty(); }
};

struct storage_settings {
  storage::durability durability = storage::durability::fsync;
  std::string encryption_key_file;  ///< empty: the data folder is in the clear
  std::chrono::milliseconds scrub_interval{60'000};
  unsigned format = storage::data_format;  ///< the newest one that the node writes
};

struct log_settings {
  log_level level = log_level::info;
  log_format format = log_format::text;
};

/// A key as the file or a variable has set it.
struct given_setting {
  config::value value;
  std::string place;  ///< `file:line`, or the variable
};
using given_settings = std::map<std::string, given_setting>;  ///< by full name, such as "[http] listen"

/// What `bv node` runs on. docs/reference/config.md describes every key; settings.cpp says how the node's own are read.
struct node_config {
  std::string file;  ///< that it was read from; empty: the embedded default
  node_settings node;
  cluster_settings cluster;
  storage_settings storage;
  runtime::retention_options retention;
  runtime::limits runtime;
  auth_settings auth;
  edge::shares door;
  log_settings log;
  config::values others;                   ///< of protocols and domains
  std::vector<std::string> warnings = {};  ///< of settings that have no effect
  given_settings given = {};               ///< when the config was read; a reload does not change it
  given_settings overridden = {};          ///< the keys of the file that a non-empty variable has changed

  /// What was chosen for a protocol or a domain, as http::settings.
  template <class Options>
  [[nodiscard]] const Options& of() const {
    return others.of<Options>();
  }
  template <class Options>
  Options& of() {
    return others.of<Options>();
  }
};

/// Environment variables as `{name, value}`.
using environment = std::vector<std::pair<std::string, std::string>>;

/// Everything that is wrong with a config, in the order of its lines; each error's context is `file:line` or the
/// environment variable.
using config_problems = std::vector<error>;

/// Reads a TOML text called `name`; environment variables `BV_<SECTION>_<KEY>` go before what it says.
tl::expected<node_config, config_problems> read_config(std::string_view text, const std::string& name,
                                                       const environment& variables, const program& of);

/// One line each, as `node.toml:3: what is wrong (code)`.
std::string to_text(const config_problems& problems);

/// Reads a file; without a path, the embedded default. The only problem is `config_unreadable` if it can't be opened.
tl::expected<node_config, config_problems> load_config(const std::string& path, const environment& variables,
                                                       const program& of);

/// What would end a node with this config at its start, of the files
/// that it names: certificates, their keys, the key of the data folder.
config_problems check_files(const node_config& config, const program& of);

/// What a node runs on without --config: deploy/examples/single.toml, kept in the program.
extern const std::string_view embedded_config;
inline constexpr const char* embedded_config_name = "embedded default";
/// An operator cannot edit a setting at such a place.
inline bool is_embedded(std::string_view place) { return place.starts_with(embedded_config_name); }

}  // namespace bv::tools
