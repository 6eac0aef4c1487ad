#pragma once

#include <string>

#include "tools/repl/terminal/conversation.hpp"
#include "tools/server/lua/session.hpp"

namespace bv::repl {

struct terminal_options {
  std::string address;  ///< of the node; connect() knows its forms
  node_connector connect;
  session_options session;  ///< without `print`
  bool uses_token = false;  ///< the node derives the principal from it, and does not report which one it is
};

/// `bv repl` for people: standard input and output are a terminal. Returns
/// when they have enough. Errors: as `connect` for the first node.
result<void> run_terminal(const terminal_options& options);

}  // namespace bv::repl
