#pragma once

#include <bitvelocity/toolkit/projection.hpp>
#include <string>

#include "actors/shop/commerce/contracts/invoice_book.hpp"
#include "actors/shop/commerce/contracts/order.hpp"

namespace bv::commerce {

/// An invoice or a credit note as a page of HTML to print, in the order's language (English, German or Japanese). It needs
/// nothing but itself. The order has a seller, and the refund if the document names one; `invoice`: the number of its invoice.
std::string invoice_sheet(const order::state& sold, const invoice_book::document& paper, const std::string& invoice,
                          const runtime::asking& from);

}  // namespace bv::commerce
