#pragma once

#include <bitvelocity/aggregate.hpp>
#include <vector>

#include "actors/shop/commerce/contracts/product.hpp"

/// The shop's own rules (actors/shop/commerce/rules/product.cpp). A listing is evolved by them and a line of an import is
/// judged by them, so that the catalogue has no second opinion.
namespace bv::commerce::product {

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about);
void evolve(state& now, const event& happened);

}  // namespace bv::commerce::product
