#pragma once

#include <istream>
#include <string>

#include "protocols/command_line/manner.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::tools {

/// A tenant's trail as JSON lines: one that names the tenant, one for each entry, and one that says where it ends.
result<void> run_audit_export(rpc::node_client& node, const client_manner& how);

/// Computes the chain anew, and writes its last hash. `noted`: a hash that was written down earlier, and has to be in it;
/// else who can change the trail can compute it anew, too. Error `audit_broken`, which names the first entry that is not
/// as it was.
result<void> run_audit_verify(rpc::node_client& node, const std::string& noted, const client_manner& how);
/// The same of an export.
result<void> run_audit_verify(std::istream& lines, const std::string& noted, const client_manner& how);

}  // namespace bv::tools
