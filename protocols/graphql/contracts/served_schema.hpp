#pragma once

#include <memory>
#include <vector>

#include "protocols/graphql/contracts/workshop.hpp"

namespace bv::graphql {

/// Contracts and queries must outlive it.
std::unique_ptr<const served_schema> schema_of(const edge::contract_book& contracts,
                                               const std::vector<const schema::query_contract*>& queries);

/// Its manual, with a document for each example, and all types.
http::manual manual_of(const served_schema& served);

}  // namespace bv::graphql
