#include "tools/cli/admin/read_models_command.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <boost/json.hpp>

#include "protocols/command_line/exit_codes.hpp"
#include "tools/cli/admin/answers.hpp"

namespace bv::tools {
namespace {

void print_read_models(const boost::json::array& read_models) {
  const auto field = [](const boost::json::value& object, const char* key) {
    const auto& value = object.at(key);
    return value.is_string() ? std::string(value.as_string()) : boost::json::serialize(value);
  };
  constexpr const char* row = "{:<24} {:<11} {:<7} {:<10} {}\n";
  fmt::print(row, "NAME", "STATE", "ORDER", "PLACEMENT", "LAG");
  for (const auto& status : read_models) {
    // A node of an earlier version has only global read models.
    const auto placement = status.as_object().contains("placement") ? field(status, "placement") : "global";
    fmt::print(row, field(status, "name"), field(status, "state"), field(status, "order"), placement,
               field(status, "lag"));
    if (status.as_object().contains("error")) fmt::print("  error: {}\n", field(status, "error"));
    if (const auto* const event = status.as_object().if_contains("event"))
      fmt::print(
          "  event: version {} of {}\n  correct the code and restart, or run: bv admin read-models skip {} {} {}\n",
          field(*event, "version"), field(*event, "entity"), field(status, "name"), field(*event, "shard"),
          field(*event, "offset"));
  }
}

}  // namespace

int run_read_models_command(const read_models_options& options) {
  boost::json::object arguments;
  if (!options.resume.empty()) arguments["resume"] = options.resume;
  if (options.offset > 0) arguments.insert({{"shard", options.shard}, {"offset", options.offset}});
  const auto response = data_dir_of(options.node).and_then([&](const std::string& data_dir) {
    return ask_node(
        data_dir, "read-models", arguments, [](const auto&) {}, std::chrono::seconds{30});
  });
  if (!response) return give_up("read-models", response.error());
  if (!options.resume.empty()) {
    options.json ? print_json(arguments)
                 : fmt::print("{} will {} the event on all nodes; check the result with `bv admin read-models`\n",
                              options.resume, options.offset > 0 ? "skip" : "retry");
    return exit_done;
  }
  const auto& read_models = response->at("items").as_array();
  options.json ? print_json(*response) : print_read_models(read_models);
  const auto stopped = [](const boost::json::value& status) { return status.as_object().contains("error"); };
  return std::ranges::any_of(read_models, stopped) ? exit_failed : exit_done;
}

}  // namespace bv::tools
