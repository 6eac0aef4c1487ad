#include "tools/cli/bv/one_shot.hpp"

#include <CLI/CLI.hpp>
#include <memory>

#include "protocols/command_line/above_zero.hpp"
#include "protocols/command_line/exit_codes.hpp"
#include "tools/cli/client/connection.hpp"

namespace bv::tools {
namespace {

/// What every one of these commands takes.
struct client_place {
  connection_options where;
  std::string tenant;
  double timeout_s = 10;
  bool json = false;
};

int run_client(const std::string& command, const client_place& asked, const client_action& act) {
  auto how = manner_of_client(asked.where, asked.tenant, asked.timeout_s, asked.json);
  const auto node = connect_to(asked.where, how.remark);
  if (!node) return tell_failure(command, node.error(), asked.json);
  if (auto own = (*node)->own_tenant(); asked.tenant.empty() && !own.empty()) how.tenant = std::move(own);
  const auto done = act(**node, how);
  return done ? exit_done : tell_failure(command, done.error(), asked.json);
}

}  // namespace

client_manner manner_of_client(const connection_options& where, const std::string& tenant, double timeout_s,
                               bool json) {
  auto how = usual_manner(json);
  how.tenant = tenant.empty() ? usual_tenant(where) : tenant;
  how.query_tenant = tenant;
  how.timeout = std::chrono::milliseconds(static_cast<std::int64_t>(timeout_s * 1000));
  return how;
}

CLI::App* add_client(CLI::App& to, const std::string& name, const char* about, invocation& call, client_action act) {
  auto* made = to.add_subcommand(name, about);
  const auto asked = std::make_shared<client_place>();
  asked->where.of = call.of;
  add_connection_options(*made, asked->where);
  made->add_option("--tenant", asked->tenant, "The tenant; default: that of the token or login, otherwise default");
  made->add_option("--timeout", asked->timeout_s, "Seconds to wait for a response")
      ->check(above_zero("a number of seconds, such as 5"))
      ->capture_default_str();
  made->add_flag("--json", asked->json, "Print one JSON object per line");
  auto called = name;
  for (const auto* parent = &to; parent->get_parent(); parent = parent->get_parent())
    called.insert(0, parent->get_name() + " ");
  made->callback([=, &call] {
    if (made->get_subcommands().empty()) call.run = [=] { return run_client(called, *asked, act); };
  });
  return made;
}

void add_connection_options(CLI::App& to, connection_options& where) {
  to.add_option("--connect", where.address,
                "The node's RPC address, such as 127.0.0.1:9200, or its socket path; default: the local node");
  auto* const user = to.add_option("--user", where.principal, "The user ID to act as")->capture_default_str();
  auto* const token =
      to.add_option("--token", where.token, "A bearer token, such as one from bv token")->excludes(user);
  to.add_option("--token-file", where.token_file, "A file that contains the token or API key")
      ->excludes(user)
      ->excludes(token);
  to.add_flag("--tls", where.tls, "Use TLS");
  to.add_option("--ca", where.authority, "PEM file of the CA that issued the node's certificate; implies --tls");
  to.add_option("--tls-name", where.tls_name,
                "The name in the node's certificate, if it differs from the address; implies --tls");
}

}  // namespace bv::tools
