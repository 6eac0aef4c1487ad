#pragma once

#include <memory>
#include <string>

#include "base/result.hpp"
#include "base/schema/contract_files.hpp"

namespace bv::remote {

/// Reads the contract of an aggregate, with the files that it imports from beside it, and holds it against all rules of
/// the generator. It need not name a namespace of C++. Errors: `schema_unreadable`; `schema_invalid`, whose context is the
/// file, with the line if there is one.
result<std::shared_ptr<const schema::aggregate_contract>> read_contract_file(const std::string& path);

/// Reads the queries and the other structs of a file, by their names alone. An aggregate's State, Command and Event are
/// left out. Errors: as above.
result<schema::contract_set> read_type_file(const std::string& path);

}  // namespace bv::remote
