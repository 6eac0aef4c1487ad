// Subcommands that an application adds to its program. List the function in app::commands. Options are parsed by CLI11.
//
//     void add_ping(bv::subcommand_registry& registry) {
//       registry.add_client(registry.root(), "ping", "Check that a node accepts connections",
//                           [](bv::node_client&, const bv::client_context& ctx) -> bv::result<void> {
//                             ctx.write("connected\n");
//                             return {};
//                           });
//     }
#pragma once

#include <CLI/CLI.hpp>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/command_line/above_zero.hpp"
#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/interruption.hpp"
#include "protocols/command_line/log_reading.hpp"
#include "protocols/command_line/manner.hpp"
#include "protocols/command_line/subcommand.hpp"
#include "protocols/rpc/named.hpp"
#include "protocols/rpc/node_client.hpp"
#include "protocols/rpc/waiting.hpp"

namespace bv {

/// A connection to a node.
using node_client = rpc::node_client;

/// The common options (`tenant`, `timeout`, `on.json`) and the output. `write(lines)` prints to standard output, and
/// `remark(line)` to standard error.
using client_context = tools::client_manner;

/// The command line of the program. It lives until the subcommand has finished.
class subcommand_registry {
 public:
  virtual ~subcommand_registry() = default;

  /// The parent of the top-level subcommands.
  virtual CLI::App& root() = 0;

  /// Adds a subcommand that connects to a node and calls `action`. It has the connection options, `--tenant`,
  /// `--timeout` and `--json`; add its own options to the result. If `action` fails, the program prints the error and
  /// exits with 2 for error_kind::invalid, and otherwise with 1.
  virtual CLI::App* add_client(CLI::App& parent, const std::string& name, const char* about,
                               std::function<result<void>(node_client&, const client_context&)> action) = 0;

  /// For a subcommand without a connection: call this from its CLI11 callback. `action` returns the exit code.
  virtual void run_after_parsing(std::function<int()> action) = 0;
};

/// Sends a command to an entity, and waits until its events are committed. Commands with the same non-empty
/// `idempotency_key` take effect once. Errors: the aggregate's rejection, or `no_answer` after `ctx.timeout`.
template <class Contract>
result<runtime::receipt> send_command(node_client& node, const client_context& ctx, std::string_view id,
                                      const typename Contract::command_type& cmd,
                                      const std::string& idempotency_key = {}) {
  BV_ASSIGN(const auto entity, entity_key::make(ctx.tenant, Contract::reflection().name(), id));
  const auto send = [&](runtime::receipt_handler handler) {
    node.entities().ask({.entity = entity,
                         .command = Contract::encode(cmd),
                         .command_id = idempotency_key.empty() ? ctx.fresh_id() : idempotency_key,
                         .deadline = ctx.now() + ctx.timeout},
                        std::move(handler));
  };
  return rpc::answer_to<runtime::receipt>(send, ctx.timeout);
}

/// Waits for the current state of an entity. An entity without events has the initial state.
template <class Contract>
result<typename Contract::state_type> fetch_state(node_client& node, const client_context& ctx, std::string_view id) {
  BV_ASSIGN(const auto entity, entity_key::make(ctx.tenant, Contract::reflection().name(), id));
  const auto send = [&](runtime::view_handler handler) {
    node.entities().view({.entity = entity}, std::move(handler));
  };
  BV_ASSIGN(const auto current, rpc::answer_to<runtime::entity_view>(send, ctx.timeout));
  typename Contract::state_type state;
  BV_TRY(Contract::decode(current.state, state));
  return state;
}

/// Sends a query, and waits for its response. `Response` is the struct that the query's contract names.
template <class Response, class Query>
result<Response> send_query(node_client& node, const client_context& ctx, const Query& query) {
  const auto send = [&](rpc::answer_handler<bytes> handler) {
    node.ask_query(ctx.query_tenant, contract_of(query).name(), encode(query), std::move(handler));
  };
  BV_ASSIGN(const auto encoded, rpc::answer_to<bytes>(send, ctx.timeout));
  Response response;
  BV_TRY(decode(encoded, response));
  return response;
}

}  // namespace bv
