#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/schema/contract.hpp"
#include "base/schema/evolution/stored_meaning.hpp"
#include "protocols/rpc/contract_nodes.hpp"
#include "sagas/engine/domain_list.hpp"

namespace bv::tools {

/// Beside the log of a data folder, and in its backups: the contracts under which all of it was stored.
inline constexpr const char* contracts_file = "contracts";

/// That file as it is; empty if there is none.
std::string contracts_text(const std::string& folder, const char* name = contracts_file);

/// Contracts of all that a program can host. They live as long as its domains.
std::vector<const schema::aggregate_contract*> own_contracts(const std::vector<domain>& hosted);

/// The same without the applications that were off at the last start of a data folder or backup. It may have a user's
/// types under their names.
std::vector<const schema::aggregate_contract*> own_contracts(const std::vector<domain>& hosted,
                                                             const std::string& folder);

/// What a data folder's events and states, or a backup's, said to who stored them. Nothing if the folder does
/// not tell: it is new, or no version since the first release has opened it. Error `contracts_corrupt`.
result<std::optional<schema::told::meanings>> stored_meanings(const std::string& folder);
/// The same for the content of such a file. Errors name `path`.
result<std::optional<schema::told::meanings>> meanings_in_text(const std::string& text, const std::string& path);

/// The contracts of that file; null if there is none. Error `contracts_corrupt`.
result<std::unique_ptr<rpc::received_contracts>> read_stored_contracts(const std::string& folder);
/// Removes contracts from that file. No entity of theirs may be stored.
result<void> forget_contracts(const std::string& data_dir, const std::set<std::string>& types);

/// Error `contract_changed` if events or snapshots in the folder would mean something else under the
/// contracts `now`; it names them. `contracts_corrupt`.
result<void> check_contracts(const std::string& folder, const std::vector<const schema::aggregate_contract*>& now);

/// Checks them, and keeps them in the folder for the next start. Contracts that this program does not have
/// stay there. Without a log nothing is stored that could be misread: a node that was started with the wrong
/// program and never got into its cluster can be started with another.
///
/// Errors: `aggregate_name_taken`; as check_contracts(), and nothing is written then; those of writing a file.
result<void> keep_contracts(const std::string& data_dir, const std::vector<const schema::aggregate_contract*>& now,
                            bool has_log);

}  // namespace bv::tools
