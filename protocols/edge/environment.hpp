#pragma once

#include <functional>
#include <initializer_list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/config/values.hpp"
#include "base/result.hpp"
#include "protocols/edge/server_watch.hpp"

namespace bv::admin {
class operation;
}
namespace bv::http {
struct places;
}

namespace bv::runtime {
class tracer;
}
namespace bv::storage {
struct backup_file;
struct log_source;
}  // namespace bv::storage

namespace bv::edge {

enum class metrics_format { prometheus, openmetrics };

using log_fields = std::initializer_list<std::pair<std::string_view, std::string>>;

/// What a protocol is given from outside, for as long as it lives. The node itself it gets when that serves.
struct environment {
  config::values config;          ///< of the start
  std::string data_dir;           ///< empty: there is none
  std::string version = "0.1.0";  ///< of the program
  /// Nothing, or why the node can't serve. May block.
  std::function<result<void>()> ready = {};
  /// All that the node measures, as the body of /metrics. May block.
  std::function<std::string(metrics_format)> metrics = {};
  /// Writes a line into the node's log, under the protocol's name.
  std::function<void(std::string_view message, log_fields)> log = [](std::string_view, log_fields) {};
  /// The same, of what an operator should look into.
  std::function<void(std::string_view message, log_fields)> warn = log;
  server_watch* watch = nullptr;  ///< hears of each request; null: nobody wants to
  /// Where paths are added to HTTP's port; null: there is none.
  http::places* http = nullptr;
  /// What operators can make the node do: made anew by each call, once the node serves.
  std::function<std::vector<std::unique_ptr<admin::operation>>()> operations = {};
  /// The codes of conditions that the operator should correct although the node serves. They are public. Threads: any.
  std::function<std::vector<std::string>()> warnings = {};
  std::map<std::string, std::string> page_values = {};  ///< public; added to the start data of each web page
  runtime::tracer* tracer = nullptr;                    ///< the node's; null in some tests
  /// Makes the operation `backup`, in a form that also accepts a target inside the data directory. Threads: any.
  /// A node that lacks shards passes its large files to the argument, and deletes them (storage::gather_options).
  std::function<std::unique_ptr<admin::operation>(std::function<result<void>(const storage::backup_file&)>)>
      staging_backup = {};
  /// The log, for incremental backups. Set together with `staging_backup`. Call it once the node serves.
  std::function<storage::log_source()> log_source = {};
  /// The node's region is not the primary, so a protocol must start no work of its own that writes data or sends it out.
  bool is_passive = false;
  /// The status of the node's region, as JSON. Null: the node has no `[region]`. Threads: any; does not block.
  std::function<std::string()> region_report = {};
  /// The node's disk use, as JSON. Null: there is no data directory. Threads: any, once the node serves; blocks.
  std::function<result<std::string>()> usage_report = {};
  /// Where the shards are, as JSON. Null: the node is alone. Threads: any, once the node serves; asks other nodes.
  std::function<result<std::string>()> placement_report = {};
  std::vector<std::string> apps = {};  ///< the applications that are on (`[node] apps`)
  /// Prefixes of the principals that applications authenticate. No external issuer may assert such a principal.
  std::vector<std::string> reserved_principal_prefixes = {};
};

}  // namespace bv::edge
