// The e-mail with a closed day's summary. Differences come first.

#include <algorithm>
#include <bitvelocity/saga.hpp>
#include <bitvelocity/toolkit/letters.hpp>
#include <bitvelocity/toolkit/money.hpp>

#include "actors/shop/closing/closing.hpp"
#include "actors/shop/closing/contracts/bv_day_end.hpp"

namespace bv::closing {
namespace {

using notifications::block_kind;
using letter_blocks = std::vector<notifications::block>;

/// A letter has at most 400 blocks, which only a day with dozens of currencies reaches.
constexpr std::size_t summary_blocks_max = 390;

std::string amount_text(std::int64_t minor, const std::string& currency) {
  return common::to_text(common::money{minor, currency});
}

void write_differences(letter_blocks& blocks, const bv_day_end::summary& total) {
  blocks.push_back({block_kind::heading, "Differences"});
  for (const auto& row : total.comparisons) {
    if (row.expected_minor == row.found_minor) continue;
    blocks.push_back({.kind = block_kind::item,
                      .text = std::string(row.flow == bv_day_end::flow::sales ? "Sales" : "Refunds") + " in the " +
                              std::string(to_string(row.book)),
                      .aside = amount_text(row.found_minor - row.expected_minor, row.currency),
                      .detail = "expected " + amount_text(row.expected_minor, row.currency) + ", found " +
                                amount_text(row.found_minor, row.currency)});
  }
  for (const auto& order_id : total.unmatched_orders)
    blocks.push_back({block_kind::paragraph, "Check the order " + order_id + "."});
}

void write_sales(letter_blocks& blocks, const commerce::desk::figures& sales) {
  const auto write = [&](block_kind kind, const char* name, std::int64_t minor) {
    blocks.push_back({kind, name, amount_text(minor, sales.currency)});
  };
  blocks.push_back({block_kind::heading, "Sales in " + sales.currency});
  blocks.push_back({block_kind::row, "Orders", std::to_string(sales.orders)});
  write(block_kind::row, "Goods", sales.gross_minor);
  write(block_kind::row, "Discounts", -sales.discounts_minor);
  write(block_kind::row, "Shipping", sales.shipping_minor);
  write(block_kind::row, "Tax", sales.tax_minor);
  write(block_kind::row, "Refunds", -sales.refunds_minor);
  write(block_kind::total, "Total with tax", sales.net_minor);
}

/// It names only the books that had something to compare.
std::string summary_verdict(const bv_day_end::closed_day& day) {
  if (!day.agrees) return "The books differ from the sales report.";
  std::vector<std::string> names;
  for (const auto compared : {bv_day_end::book::payments, bv_day_end::book::invoices, bv_day_end::book::ledger})
    if (std::ranges::count(day.summary.comparisons, compared, &bv_day_end::comparison::book) > 0)
      names.push_back("the " + std::string(to_string(compared)));
  if (names.empty()) return "There was nothing to compare with the sales report.";
  std::string text = "The sales report agrees with " + names.front();
  for (std::size_t index = 1; index < names.size(); ++index)
    text.append(index + 1 < names.size() ? ", " : " and ").append(names[index]);
  return text + '.';
}

notifications::content summary_content(const bv_day_end::closed_day& day, const std::string& shop_name) {
  const auto& date = day.period.day;
  const auto title = "Sales on " + date + (day.agrees ? "" : ": the books differ");
  const auto subject = shop_name.empty() ? title : shop_name + ": " + title;
  const auto verdict = summary_verdict(day);
  letter_blocks blocks{{block_kind::title, subject}, {block_kind::paragraph, verdict}};
  if (!day.agrees) write_differences(blocks, day.summary);
  if (day.summary.sales.empty()) blocks.push_back({block_kind::paragraph, "There were no sales or refunds."});
  for (const auto& sales : day.summary.sales) write_sales(blocks, sales);
  blocks.resize(std::min(blocks.size(), summary_blocks_max));
  blocks.push_back({block_kind::button, "Open the report"});
  blocks.push_back({block_kind::small_print, "The day ended at midnight in " + day.period.time_zone +
                                                 ". You are getting this message because the end-of-day settings "
                                                 "name your address."});
  return {.language = "en",
          .sender = shop_name,
          .subject = subject,
          .summary = verdict,
          .link = "/reports?from=" + date + "&until=" + date,
          .blocks = std::move(blocks)};
}

/// The letter's ID is the date, so a repeated reaction sends no second letter.
std::optional<call> send_summary(const happened<bv_day_end::day_closed>& fact) {
  namespace letter = notifications::letter;
  if (fact.event.email.empty()) return std::nullopt;
  return to<letter::contract>("bv_day_end." + fact.event.closed.period.day,
                              letter::compose{.recipient = "(merchant)",
                                              .email = fact.event.email,
                                              .topic = notifications::topic::orders,
                                              .about = "bv_day_end/main",
                                              .content = summary_content(fact.event.closed, fact.event.shop_name),
                                              .link_base = letter::link_base::merchant_admin});
}

}  // namespace

reaction mail_summary() { return react_to<bv_day_end::contract, bv_day_end::day_closed>("mail-summary", send_summary); }

}  // namespace bv::closing
