#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <string>

namespace bv::commerce {

/// For domain::open_item: unshipped orders, open returns and unpaid refunds. Error: `malformed_message`.
result<std::string> open_item(std::string_view type, bytes_view state);

}  // namespace bv::commerce
