#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/schema/contract_files.hpp"

namespace bv::tools::sdk {

struct typescript_options {
  /// Whole numbers beyond 2^53 are read as bigints, and 64-bit fields are typed for both. Else they are rounded.
  bool bigint = false;
};

/// A client for these contracts as one module that imports nothing (docs/api/clients.md). The same contracts give the same
/// text, in whatever order they come.
std::string typescript_client(std::vector<const schema::aggregate_contract*> aggregates,
                              std::vector<const schema::query_contract*> queries, const typescript_options& how = {});
std::string typescript_client(const schema::contract_set& all, const typescript_options& how = {});

/// api.ts and runtime.ts as one text; the build makes it.
std::string_view typescript_runtime();

}  // namespace bv::tools::sdk
