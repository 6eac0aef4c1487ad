#pragma once

#include <string>
#include <vector>

#include "actors/shop/commerce/sim/shop_book.hpp"

namespace bv::sim {

/// Where a shop at rest is not as the ends of its sagas say, and where a saga is missing.
/// Sentences that begin with the entity.
std::vector<std::string> contradictions(const shop& of, const saga_records& sagas);

}  // namespace bv::sim
