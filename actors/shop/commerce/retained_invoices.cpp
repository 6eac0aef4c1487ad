#include "actors/shop/commerce/retained_invoices.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

namespace bv::commerce {
namespace {

std::vector<order::retained_text> printed_texts(const parties& who) {
  std::vector<order::retained_text> texts;
  const auto keep = [&](const std::string& text) {
    if (!text.empty()) texts.push_back({text, text});
  };
  for (const auto* place : {&who.bill_to, &who.ship_to}) {
    if (!*place) continue;
    for (const auto field :
         {&address::name, &address::company, &address::line1, &address::line2, &address::city, &address::postal_code})
      keep(place->value().*field);
  }
  if (!who.bill_to && !who.ship_to) keep(who.email);
  return texts;
}

/// The period begins at the end of the year of the order's last document.
timestamp end_of_retention(const order::state& sold, int years) {
  using namespace std::chrono;
  auto last = sold.updated_at;
  for (const auto& entry : sold.refunds) last = std::max(last, entry.at);
  // A day later, so that the year is at least that of the date in any time zone.
  const year_month_day issued{floor<days>(sys_time<nanoseconds>(nanoseconds(last.ns))) + days{1}};
  const sys_days end{(issued.year() + std::chrono::years{years + 1}) / January / 1};
  return timestamp{} + end.time_since_epoch();
}

}  // namespace

result<std::optional<retained_data>> retained_invoice(std::string_view type, bytes_view state) {
  if (type != "order") return std::nullopt;
  order::state sold;
  BV_TRY(order::contract::decode(state, sold));
  if (!sold.invoiced || !sold.particulars || !sold.particulars->parties.seller) return std::nullopt;
  const auto& who = sold.particulars->parties;
  auto texts = printed_texts(who);
  if (who.seller->invoice_retention_years == 0 || texts.empty()) return std::nullopt;
  return retained_data{"the recipient of the invoice", end_of_retention(sold, who.seller->invoice_retention_years),
                       order::contract::encode(order::command(order::retain_texts{std::move(texts)}))};
}

std::string_view document_text(const order::state& sold, std::string_view text) {
  const auto found = std::ranges::find(sold.retained_texts, text, &order::retained_text::original);
  return found == sold.retained_texts.end() ? text : found->text;
}

}  // namespace bv::commerce
