// The numbers of invoices and credit notes.

#include <algorithm>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/invoice_book.hpp"
#include "actors/shop/commerce/views/offers.hpp"

namespace bv::commerce::invoice_book {
namespace {

using decision = result<std::vector<event>>;

/// The old primary may have issued numbers that a forced promotion has lost. Later numbers therefore contain the
/// promotion's epoch in base 36, which no other history has: "MJT3K2AB-". Empty before the first one.
std::string series_of(const runtime::context& about) {
  const auto promotion = runtime::find_forced_promotion(about.known);
  if (!promotion) return {};
  constexpr std::string_view symbols = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ";
  std::string series = "-";
  for (auto rest = promotion->epoch; rest > 0; rest /= symbols.size())
    series.insert(series.begin(), symbols[rest % symbols.size()]);
  return series;
}

/// "I-000042", or "I-MJT3K2AB-000042"
std::string number_text(char kind, const std::string& series, std::uint64_t number) {
  constexpr std::size_t digits_min = 6;
  const auto digits = std::to_string(number);
  return std::string{kind, '-'}
      .append(series)
      .append(digits_min - std::min(digits_min, digits.size()), '0')
      .append(digits);
}

decision on(const state& now, const issue& wish, const runtime::context& about) {
  issued made{wish.shard, wish.shard < now.delivered_until.size() ? now.delivered_until[wish.shard] : 0, {}};
  const auto series = series_of(about);
  const std::uint8_t wording = runtime::cluster_is_below(about.known, runtime::level_after_0_3) ? 0 : 1;
  auto invoices = now.invoices, credit_notes = now.credit_notes;
  for (const auto& one : wish.entries) {
    if (one.offset <= made.until) continue;
    made.until = one.offset;
    made.documents.push_back(
        {one.refund_id.empty() ? number_text('I', series, ++invoices) : number_text('C', series, ++credit_notes),
         one.order_id, one.refund_id, about.now, wording});
  }
  std::vector<event> events;
  if (!made.documents.empty()) events.emplace_back(std::move(made));
  return events;
}

decision on(const state& now, const open& wish, const runtime::context& about) {
  if (about.self.id() != the_shop)
    return unknown("book_unknown", "the invoice book's id must be " + std::string(the_shop));
  if (!now.delivered_until.empty()) return rejected("book_in_use", "invoice numbers have already been issued");
  return std::vector<event>{opened{wish.invoices, wish.credit_notes}};
}

void apply(state& now, const issued& fact) {
  if (now.delivered_until.size() <= fact.shard) now.delivered_until.resize(fact.shard + 1u);
  now.delivered_until[fact.shard] = fact.until;
  for (const auto& one : fact.documents) ++(one.refund_id.empty() ? now.invoices : now.credit_notes);
}
void apply(state& now, const opened& fact) {
  now.invoices = fact.invoices;
  now.credit_notes = fact.credit_notes;
}

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::commerce::invoice_book

std::unique_ptr<bv::runtime::aggregate_type> bv::commerce::make_invoice_book() {
  return std::make_unique<runtime::typed_aggregate<invoice_book::contract>>();
}
