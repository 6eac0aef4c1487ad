#pragma once

#include <algorithm>
#include <string>

#include "protocols/edge/contract_book.hpp"

namespace bv::edge {

/// Whether the query returns an image that the contracts let every caller read, such as a product's picture. A browser
/// requests dozens of them for one page, so they are cacheable and exempt from rate limits.
inline bool is_public_image(const contract_book& contracts, const schema::query_contract& query) {
  const auto& types = query.media_types();
  if (types.empty() || !std::ranges::all_of(types, [](const std::string& type) { return type.starts_with("image/"); }))
    return false;
  if (std::ranges::any_of(query.parameters().fields(), &schema::field::for_members)) return false;
  for (const auto* contract : contracts.all())
    for (const auto& grant : contract->grants())
      if (grant.role == "anybody" && std::ranges::count(grant.scopes, query.scope()) > 0) return true;
  return false;
}

}  // namespace bv::edge
