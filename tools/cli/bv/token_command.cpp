#include "tools/cli/bv/token_command.hpp"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <memory>

#include "protocols/command_line/exit_codes.hpp"
#include "protocols/edge/door/credentials.hpp"
#include "protocols/edge/principal.hpp"

namespace bv::tools {
namespace {

struct token_wish {
  std::string user;
  std::vector<std::string> scopes, roles;
  std::uint32_t seconds = 0;
};

int print_token(const token_wish& wish) {
  if (const auto fit = edge::believed_principal(wish.user, "the user"); !fit) {
    std::fprintf(stderr, "%s\n", fit.error().message.c_str());
    return exit_usage;
  }
  // A token counts in whole seconds: it lasts at least as long as was asked for.
  const auto until = wish.seconds == 0 ? timestamp{} : edge::machine_time() + std::chrono::seconds{wish.seconds + 1};
  std::puts(edge::dev_token(wish.user, wish.scopes, until, wish.roles).c_str());
  return exit_done;
}

}  // namespace

void add_token_command(CLI::App& app, invocation& call) {
  const auto wish = std::make_shared<token_wish>();
  auto* token = app.add_subcommand("token", "Print a token for auth mode dev, to test a client with limited scopes");
  token->add_option("user", wish->user, "The user ID")->required();
  token->add_option(
      "scopes", wish->scopes,
      "Scopes, such as cart:read for the user's own cart or cart:read:any for all carts; * is every scope");
  token->add_option("--role", wish->roles, "A role for handlers and policies to see; it grants no scopes. Repeatable")
      ->allow_extra_args(false);
  token->add_option("--seconds", wish->seconds, "Validity in seconds; default: no expiry")
      ->check(CLI::Range(1, 31'536'000));
  token->callback([wish, &call] { call.run = [wish] { return print_token(*wish); }; });
}

}  // namespace bv::tools
