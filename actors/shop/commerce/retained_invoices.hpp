// An issued invoice must not change, and the law makes the seller keep it. So an erasure first copies the recipient
// that the documents print, encrypted with a key that is destroyed when the retention period ends.
#pragma once

#include <bitvelocity/domain.hpp>
#include <optional>
#include <string_view>

#include "actors/shop/commerce/contracts/order.hpp"

namespace bv::commerce {

/// For domain::retained. Error: `malformed_message`.
result<std::optional<retained_data>> retained_invoice(std::string_view type, bytes_view state);

/// The retained copy of a personal text of the order, or else the text itself. Both are as they are stored.
std::string_view document_text(const order::state& sold, std::string_view text);

}  // namespace bv::commerce
