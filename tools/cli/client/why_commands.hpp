#pragma once

#include <string>

#include "protocols/command_line/manner.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::tools {

struct why_options {
  std::string who, entity, action;
  std::string roles = {}, input = {};  ///< empty: not said
};

/// Error `refused` if he would be, after the reason is written.
result<void> run_why(rpc::node_client& node, const why_options& asked, const client_manner& how);

/// `file`: CSV with the columns who, entity, action, expect, and maybe roles and input. `expect` is allow, deny, or the code
/// of the refusal. Errors: `table_invalid`; `not_as_expected`, after each such row is written.
result<void> run_access_test(rpc::node_client& node, const std::string& file, const client_manner& how);

}  // namespace bv::tools
