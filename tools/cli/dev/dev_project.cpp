#include "tools/cli/dev/dev_project.hpp"

#include <filesystem>
#include <string_view>
#include <variant>

#include "base/text/text_file.hpp"
#include "protocols/tls/settings.hpp"
#include "tools/server/node/config/own_environment.hpp"
#include "tools/server/node/config/program.hpp"
#include "tools/server/node/config/settings.hpp"

namespace bv::tools::dev {
namespace {

bool path_exists(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

std::vector<std::string> texts_of(const config::value& value) {
  if (const auto* text = std::get_if<std::string>(&value)) return {*text};
  const auto* list = std::get_if<std::vector<std::string>>(&value);
  return list ? *list : std::vector<std::string>();
}

std::vector<std::string> texts_of(const node_config& config, const std::string& key) {
  const auto found = config.given.find(key);
  return found == config.given.end() ? std::vector<std::string>() : texts_of(found->second.value);
}

/// Splits "FILE ADDRESS" or "FILE ADDRESS revision=N", which the config has validated.
std::pair<std::string, std::string> split_handler_line(std::string line) {
  const auto take_last_word = [&] {
    const auto space = line.rfind(' ');
    auto word = line.substr(space + 1);
    line.resize(line.find_last_not_of(' ', space) + 1);
    return word;
  };
  auto address = take_last_word();
  if (address.starts_with("revision=")) address = take_last_word();
  return {line, address};
}

source_scope scope_of(const node_config& config) {
  source_scope scope{.named_files = {}, .data_dir = config.node.data_dir};
  for (const auto& [key, setting] : config.given)
    for (auto text : texts_of(setting.value)) {
      const bool names_handler = key == "[remote] aggregates" || key == "[remote] manifests";
      if (names_handler) text = split_handler_line(text).first;
      // Code that is missing is watched too, and a manifest or the data directory may not exist yet.
      const bool is_path = key.starts_with("[remote] ") || key == "[lua] files" || key == "[node] data_dir";
      if (!text.empty() && (is_path || path_exists(text))) scope.named_files.emplace_back(text);
    }
  return scope;
}

result<typescript_handler> handler_of(const std::string& line, bool has_manifest) {
  constexpr std::string_view socket_scheme = "unix:";
  const auto [file, address] = split_handler_line(line);
  typescript_handler handler{.manifest = has_manifest ? file : "", .address_text = address, .address = {}};
  if (address.starts_with(socket_scheme)) {
    handler.address.socket = address.substr(socket_scheme.size());
    return handler;
  }
  BV_ASSIGN(const auto url, http_client::parse_trusted_url(address));
  handler.address = url.server;
  return handler;
}

}  // namespace

result<void> check_directory() {
  constexpr std::size_t build_file_bytes_max = 1 << 20;
  if (read_text_file("meson.build", build_file_bytes_max).value_or("").find("dependency('bitvelocity'") !=
      std::string::npos)
    return failure(error_kind::invalid, "no_project",
                   "this is a C++ project, which runs as a program of its own: build it with `meson compile -C build`, "
                   "then run `build/NAME node --config node.toml`");
  if (!path_exists(config_file))
    return failure(error_kind::invalid, "no_project",
                   "there is no node.toml in this directory: change to a project, or create one with "
                   "`bv new NAME --lua` or `bv new NAME --typescript`");
  return {};
}

result<dev_project> read_project(const program& platform) {
  const auto config = load_config(config_file, own_environment(), platform);
  if (!config) return failure(error_kind::invalid, "step_failed", to_text(config.error()));
  const auto manifests = texts_of(*config, "[remote] manifests"), aggregates = texts_of(*config, "[remote] aggregates");
  const auto& handlers = manifests.empty() ? aggregates : manifests;
  if (handlers.empty() && texts_of(*config, "[lua] files").empty())
    return failure(error_kind::invalid, "no_project",
                   "node.toml names no code: list Lua files in [lua] files, or a handler in [remote]");

  dev_project project;
  project.config = *config;
  project.scope = scope_of(*config);
  project.uses_tls = !config->of<tls::settings>().certificate.empty();
  if (!handlers.empty() && path_exists("tsconfig.json")) {
    BV_ASSIGN(project.handler, handler_of(handlers.front(), !manifests.empty()));
  }
  BV_ASSIGN(const auto hosted, with_apps(platform, config->node.apps));
  auto values = values_of(*config);
  for (const auto& protocol : *hosted.protocols) {
    const auto* const address = protocol.listens ? protocol.listens(values) : nullptr;
    if (address && protocol.name == "http")
      project.http = *address;
    else if (address && address->port != 0)
      project.other_listeners.push_back(*address);
  }
  return project;
}

result<void> check_code(const program& platform, node_config config, const std::string& missing_data_dir) {
  config.node.data_dir = missing_data_dir;
  const auto loaded = with_loaded_domains(platform, config, [](const runtime::note&) {});
  if (loaded) return {};
  const auto& why = loaded.error();
  const bool names_place = why.context.empty() || why.message.starts_with(why.context);
  return failure(error_kind::invalid, "step_failed", (names_place ? "" : why.context + ": ") + why.message + "\n");
}

}  // namespace bv::tools::dev
