#pragma once

#include <string>
#include <vector>

namespace bv::catalogue::sheets {

/// The English headings of a WooCommerce export in any language. Other headings are returned as they are.
std::vector<std::string> english_woocommerce_headings(const std::vector<std::string>& headings);

}  // namespace bv::catalogue::sheets
