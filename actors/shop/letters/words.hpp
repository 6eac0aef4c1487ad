#pragma once

#include <string_view>

namespace bv::notifications {

/// How one kind of letter begins. In the subject, {} is the order's number.
struct opening {
  std::string_view subject, title, text;
};

/// All that the shop's letters say in one language. A new language is one more of these in words.cpp.
struct words {
  std::string_view language;
  opening paid, shipped, delivered, cancelled, refunded, return_asked, return_received, return_declined;
  std::string_view order, placed_on;  ///< {}: its number, and its date
  std::string_view view_order, subtotal, shipping, free, total;
  std::string_view tax_on_top, tax_included;  ///< {0}: its name; {1}: its percent
  char decimal_mark;
  std::string_view ship_to, in_this_parcel, tracking, amount_refunded, returned_goods, in_exchange, send_back_to,
      reason;
  std::string_view why_this_mail, tax_id;
  opening nothing_refunded;
  std::string_view deducted, paid_back, deduction_rule;
  opening transfer_awaited;
  std::string_view bank_details, account_holder, account_number, bank_code, bank_name, reference;
  std::string_view pay_before;  ///< {}: a date
};

/// Of a tag as `de-AT`; English if there are none.
const words& words_in(std::string_view language);

}  // namespace bv::notifications
