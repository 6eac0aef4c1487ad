#include "protocols/command_line/subcommand.hpp"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <boost/json.hpp>
#include <cstdio>
#include <cstdlib>
#include <random>

#include "protocols/command_line/exit_codes.hpp"

namespace bv::tools {
namespace {

std::string fresh_id() {
  std::random_device random;
  std::string id;
  for (int i = 0; i < 4; ++i) {
    char part[9];
    std::snprintf(part, sizeof part, "%08x", static_cast<unsigned>(random()));
    id += part;
  }
  return id;
}

}  // namespace

client_manner usual_manner(bool as_json) {
  client_manner how{
      .on = repl::display_of(STDOUT_FILENO, std::getenv("NO_COLOR")),
      .write =
          [](std::string_view text) {
            std::fwrite(text.data(), 1, text.size(), stdout);
            std::fflush(stdout);
          },
      .remark =
          [](std::string_view text) { std::fprintf(stderr, "%.*s\n", static_cast<int>(text.size()), text.data()); },
      .fresh_id = fresh_id,
      .now =
          [] {
            return timestamp{std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count()};
          }};
  how.on.json = as_json;
  return how;
}

int tell_failure(const std::string& command, const error& why, bool as_json) {
  const auto text = as_json ? boost::json::serialize(boost::json::object{
                                  {"error", {{"code", why.code}, {"message", why.message}, {"context", why.context}}}})
                            : "bv " + command + ": " + describe(why);
  std::fprintf(stderr, "%s\n", repl::to_text(boost::json::value(text), {}).c_str());
  return why.kind == error_kind::invalid ? exit_usage : exit_failed;
}

void add_idempotency_key(CLI::App& to, std::string& command_id) {
  to.add_option("--idempotency-key", command_id,
                "Makes a retry safe: commands with the same key take effect only once");
}

void print_rows(const boost::json::array& rows, const client_manner& how) {
  if (!how.on.json) return how.write((rows.empty() ? std::string("none") : repl::to_text(rows, how.on)) + "\n");
  for (const auto& row : rows) how.write(repl::to_text(row, how.on) + "\n");
}

}  // namespace bv::tools
