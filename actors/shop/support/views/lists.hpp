// The queries of the support read model.
#pragma once

#include <bitvelocity/rows.hpp>

#include "actors/shop/support/contracts/bv_support_view.hpp"

namespace bv::support {

result<bv_support_view::bv_case_page> list_cases(const bv_support_view::list_bv_cases& query, const table& view);
result<bv_support_view::bv_case_page> my_cases(const bv_support_view::my_bv_cases& query, const table& view);
result<bv_support_view::bv_agents> list_agents(const bv_support_view::list_bv_agents& query, const table& view);

}  // namespace bv::support
