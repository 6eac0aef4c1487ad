#include "tools/cli/admin/admin_client.hpp"

#include <boost/json.hpp>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <optional>

#include "protocols/admin/socket.hpp"
#include "protocols/http_client/client.hpp"
#include "tools/cli/client/dev_marker.hpp"
#include "tools/server/node/config/own_environment.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;

/// That it has begun is told at once: a node that does not say that hangs, or its machine does.
constexpr std::chrono::seconds begins_within{10};

std::string text_if_any(const json::object& from, std::string_view key) {
  const auto* found = from.if_contains(key);
  return found && found->is_string() ? std::string(found->as_string()) : std::string();
}

/// What a refused request was told.
error problem_in(unsigned status, const std::string& body) {
  boost::system::error_code wrong;
  const auto read = json::parse(body, wrong);
  if (wrong || !read.is_object())
    return {error_kind::internal, "no_answer", "the node responded with status " + std::to_string(status)};
  const auto kind = status == 400   ? error_kind::invalid
                    : status == 409 ? error_kind::conflict
                                    : error_kind::unavailable;
  return {kind, text_if_any(read.as_object(), "code"), text_if_any(read.as_object(), "detail"),
          text_if_any(read.as_object(), "path")};
}

/// What its lines have said so far.
struct listener {
  const std::function<void(const json::object&)>& progress;
  std::optional<result<json::object>> outcome = {};

  void hear(std::string_view line) {
    boost::system::error_code wrong;
    const auto read = json::parse({line.data(), line.size()}, wrong);
    const auto* said = wrong ? nullptr : read.if_object();
    if (!said || said->size() != 1 || !said->begin()->value().is_object()) return;
    const auto& content = said->begin()->value().get_object();
    const auto what = said->begin()->key();
    if (what == "progress") return progress(content);
    if (what == "result") outcome = content;
    if (what == "error")
      outcome = failure(error_kind_from(text_if_any(content, "kind")), text_if_any(content, "code"),
                        text_if_any(content, "message"), text_if_any(content, "context"));
  }
};

}  // namespace

result<std::string> data_dir_of(const node_place& where) {
  if (!where.data_dir.empty()) return where.data_dir;
  if (where.config_file.empty() && std::getenv("BV_NODE_DATA_DIR") == nullptr)
    if (const auto socket = dev_marker::find_socket()) return std::filesystem::path(*socket).parent_path().string();
  const auto config = load_config(where.config_file, own_environment(), where.of);
  if (!config) return failure(config.error().front());
  return config->node.data_dir;
}

result<json::object> ask_node(const std::string& data_dir, const std::string& operation, const json::object& arguments,
                              const std::function<void(const json::object&)>& progress,
                              std::chrono::seconds silence_max) {
  listener heard{progress};
  const auto answered = http_client::post_for_lines(
      {{}, {}, admin::socket_of(data_dir)}, "/api/admin/" + operation, json::serialize(arguments),
      [&](std::string_view line) { heard.hear(line); }, {.within = silence_max, .begins_within = begins_within});
  if (heard.outcome) return *std::move(heard.outcome);
  if (!answered && answered.error().code == "connect_failed")
    return failure(error_kind::unavailable, "no_node",
                   "no node is running on this data directory, or you lack permission to open its socket: " +
                       answered.error().message,
                   data_dir);
  if (!answered) return failure(answered.error());
  if (answered->status != 200) return failure(problem_in(answered->status, answered->body));
  return failure(error_kind::unavailable, "no_answer", "the node stopped before the operation finished");
}

}  // namespace bv::tools
