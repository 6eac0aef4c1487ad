#pragma once

#include <memory>
#include <string>

#include "base/result.hpp"
#include "protocols/schema/contract.hpp"

namespace bv::remote {

/// Reads the contract of an aggregate, with the files that it imports from beside it, and holds it against all rules of
/// the generator. It need not name a namespace of C++. Errors: `schema_unreadable`; `schema_invalid`, whose context is the
/// file, with the line if there is one.
result<std::shared_ptr<const schema::aggregate_contract>> read_contract_file(const std::string& path);

}  // namespace bv::remote
