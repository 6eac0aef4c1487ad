#include "actors/shop/commerce/views/invoice_sheet.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/encoding.hpp>
#include <bitvelocity/toolkit/language.hpp>
#include <bitvelocity/toolkit/strings.hpp>

#include "actors/shop/commerce/retained_invoices.hpp"
#include "actors/shop/commerce/rules/address.hpp"
#include "actors/shop/commerce/rules/orders/refund_parts.hpp"

namespace bv::commerce {
namespace {

struct invoice_words {
  const char *language, *invoice, *credit_note, *date, *order, *ordered, *tax_id, *ship_to, *item, *quantity,
      *unit_price, *discount, *tax, *amount, *total, *includes, *on, *paid, *refunded, *by_line, *by_total, *reclaimed,
      *refund_due;
  char decimal_mark;
};

constexpr invoice_words invoice_languages[] = {
    {"en",
     "Invoice",
     "Credit note",
     "Date",
     "Order",
     "Ordered on",
     "Tax ID",
     "Ship to",
     "Item",
     "Qty",
     "Unit price",
     "Discount",
     "Tax",
     "Amount",
     "Total",
     "Included:",
     "net",
     "Paid in full. Thank you.",
     "Refunded to the means of payment of the order.",
     "Tax is rounded for each line.",
     "Tax is rounded once for each rate.",
     "Discount that no longer applies",
     "The refund goes to the payment method of the order.",
     '.'},
    {"de",
     "Rechnung",
     "Rechnungskorrektur",
     "Datum",
     "Bestellung",
     "Bestellt am",
     "USt-IdNr.",
     "Lieferung an",
     "Artikel",
     "Menge",
     "Einzelpreis",
     "Rabatt",
     "Steuer",
     "Betrag",
     "Gesamt",
     "Enthalten:",
     "netto",
     "Vollständig bezahlt. Vielen Dank.",
     "Erstattet auf das Zahlungsmittel der Bestellung.",
     "Die Steuer ist je Position gerundet.",
     "Die Steuer ist je Steuersatz gerundet.",
     "Entfallener Rabatt",
     "Die Erstattung erfolgt auf das Zahlungsmittel der Bestellung.",
     ','},
    {"ja",
     "請求書",
     "返還請求書",
     "発行日",
     "注文番号",
     "注文日",
     "登録番号",
     "お届け先",
     "品名",
     "数量",
     "単価",
     "割引",
     "税率",
     "金額",
     "合計",
     "内訳：",
     "税抜",
     "お支払い済みです。ありがとうございました。",
     "ご注文時のお支払い方法に返金いたしました。",
     "税額は明細ごとに端数処理しています。",
     "税額は税率ごとに端数処理しています。",
     "適用外となった割引",
     "ご注文時のお支払い方法に返金いたします。",
     '.'},
};

constexpr char sheet_frame[] = R"(<!doctype html>
<html lang="{}"><meta charset="utf-8"><meta name="viewport" content="width=700"><title>{}</title>
<style>
@page { size: A4; margin: 18mm }
body { font: 10.5pt/1.45 system-ui, sans-serif; color: #1c1c1e; background: #fff; max-width: 175mm; margin: 2rem auto; padding: 0 1rem }
header, section { display: flex; flex-wrap: wrap; justify-content: space-between; gap: 1rem 3rem; margin-bottom: 2.2rem }
h1 { font-size: 20pt; font-weight: 600; margin: 0 } p { margin: 0 } small, dt, thead, footer { color: #5a5a60 }
dl { display: grid; grid-template-columns: auto auto; gap: 0 1.2rem; margin: 0; align-content: start } dd { margin: 0 }
table { width: 100%; border-collapse: collapse; font-variant-numeric: tabular-nums } tr { break-inside: avoid }
th, td { padding: .45rem 0 .45rem .8rem; text-align: right; vertical-align: top; font-weight: inherit } td + td { white-space: nowrap }
tbody :is(th, td):first-child, thead th:first-child { text-align: left; padding-left: 0; overflow-wrap: anywhere }
thead, tbody tr { border-bottom: 1px solid #d8d8dc } .total { font-weight: 700; font-size: 12pt } footer { margin-top: 2.2rem }
</style>
<header><h1>{}</h1><p>{}</p></header>
<section>{}<dl>{}</dl></section>
<table>{}</table>
<footer>{}</footer>
</html>
)";

html in_lines(const std::vector<std::string>& all) {
  html made;
  for (const auto& one : all) made += html::of("{}<br>", {one});
  return made;
}

class sheet_writer {
 public:
  sheet_writer(const order::state& sold, const runtime::asking& from)
      : sold_(sold),
        bill_(sold.particulars->bill),
        who_(sold.particulars->parties),
        from_(from),
        say_(words_for(who_.language)) {}

  [[nodiscard]] std::string write(const invoice_book::document& paper, const std::string& invoice) const {
    const auto* const refund = sold_.refunds.find(paper.refund_id);
    const auto title = std::string(refund ? say_.credit_note : say_.invoice) + " " + paper.number;
    auto facts = fact(say_.date, date(paper.issued_at)) + fact(say_.order, sold_.number) +
                 fact(say_.ordered, date(sold_.placed_at));
    if (refund) facts += fact(say_.invoice, invoice);
    // A credit note is issued before its refund is paid, which the first wording did not allow for.
    const auto closing = refund ? html(paper.wording == 0 ? say_.refunded : say_.refund_due)
                                : html::of("{} {}", {say_.paid, bill_.taxes.empty()                ? ""
                                                                : bill_.rounding == rounding::line ? say_.by_line
                                                                                                   : say_.by_total});
    return html::of(sheet_frame, {say_.language, title, title, seller(), addresses(), facts,
                                  refund ? refund_table(*refund) : sale_table(), closing})
        .markup();
  }

 private:
  static const invoice_words& words_for(std::string_view language) {
    const auto code = as_code(language.substr(0, language.find('-')));
    const auto* const found =
        std::ranges::find(invoice_languages, code, [](const auto& one) { return as_code(one.language); });
    return found == std::end(invoice_languages) ? invoice_languages[0] : *found;
  }
  static html fact(const char* name, const std::string& value) { return html::of("<dt>{}<dd>{}", {name, value}); }

  [[nodiscard]] std::string percent(std::string rate) const {
    std::ranges::replace(rate, '.', say_.decimal_mark);
    return rate.empty() ? "" : rate + "\u00a0%";
  }
  [[nodiscard]] std::string rates_of(const bill_line& line) const { return percent(line.tax_percent); }
  [[nodiscard]] std::string rates_of(const carriage& shipping) const {
    auto text = percent(shipping.tax_percent);
    for (const auto& share : shipping.taxes)
      text += (text.empty() ? "" : " / ") + percent(share.percent.empty() ? "0" : share.percent);
    return text;
  }
  [[nodiscard]] std::string amount(std::int64_t minor) const {
    return common::money_in(who_.language, {minor, bill_.total.currency});
  }
  [[nodiscard]] std::string date(timestamp moment) const {
    return common::date_in(who_.language, moment, who_.seller->time_zone);
  }

  [[nodiscard]] html seller() const {
    const auto& it = *who_.seller;
    return html::of("<b>{}</b><br>{}{}",
                    {it.name, in_lines(split(it.address, '\n')),
                     it.tax_id.empty() ? html() : html::of("<small>{} {}</small>", {say_.tax_id, it.tax_id})});
  }

  [[nodiscard]] html addresses() const {
    const auto plain = [&](std::string_view text) { return from_.plain(document_text(sold_, text)); };
    const auto label = [&](const address& one) { return in_lines(address_lines(one, who_.language, plain)); };
    const auto& billed = who_.bill_to ? who_.bill_to : who_.ship_to;
    auto made = html::of("<p>{}</p>", {billed ? label(*billed) : html(plain(who_.email))});
    if (who_.bill_to && who_.ship_to)
      made += html::of("<p><small>{}</small><br>{}</p>", {say_.ship_to, label(*who_.ship_to)});
    return made;
  }

  [[nodiscard]] html item(const std::string& sku) const {
    return sku.empty() ? html(bill_.shipping->name)
                       : html::of("{}<br><small>{}</small>", {sold_.lines.find(sku)->name, sku});
  }

  /// Taxes that come on top stand above the total, those that are in it below.
  [[nodiscard]] html sums(const std::vector<tax_sum>& taxes, bool included, std::int64_t total_minor,
                          const char* columns) const {
    html levied;
    for (const auto& one : taxes)
      levied += html::of(R"(<tr><th colspan="{}">{} {} {} <small>({} {})</small><td>{})",
                         {columns, included ? say_.includes : "", one.name, percent(one.percent), say_.on,
                          amount(one.net_minor), amount(one.tax_minor)});
    const auto total =
        html::of(R"(<tr class="total"><th colspan="{}">{}<td>{})", {columns, say_.total, amount(total_minor)});
    return html::of("<tfoot>{}", {included ? total + levied : levied + total});
  }

  [[nodiscard]] html sale_table() const {
    auto made = html::of("<thead><tr><th>{}<th>{}<th>{}<th>{}<th>{}<th>{}<tbody>",
                         {say_.item, say_.quantity, say_.unit_price, bill_.discounts.empty() ? "" : say_.discount,
                          say_.tax, say_.amount});
    const auto row = [&](const std::string& sku, std::uint32_t quantity, std::int64_t each_minor, const auto& of) {
      made += html::of("<tr><td>{}<td>{}<td>{}<td>{}<td>{}<td>{}",
                       {item(sku), std::to_string(quantity), amount(each_minor),
                        of.discount_minor == 0 ? "" : amount(-of.discount_minor), rates_of(of),
                        amount(each_minor * quantity - of.discount_minor)});
    };
    for (const auto& one : sold_.lines) row(one.sku, one.quantity, one.unit_price.minor, *bill_.lines.find(one.sku));
    if (bill_.shipping) row("", 1, bill_.shipping->price_minor, *bill_.shipping);
    return made + sums(bill_.taxes, bill_.tax_included, bill_.total.minor, "5");
  }

  [[nodiscard]] html refund_table(const order::refund& made_of) const {
    auto made = html::of("<thead><tr><th>{}<th>{}<th>{}<tbody>", {say_.item, say_.tax, say_.amount});
    for (const auto& part : made_of.parts)
      made += html::of("<tr><td>{}{}<td>{}<td>{}",
                       {item(part.sku), part.reclaimed ? html::of("<br><small>{}</small>", {say_.reclaimed}) : html(),
                        percent(order::tax_percent_of(bill_, part)), amount(-part.minor)});
    auto taxes = order::sums_by_rate(bill_, made_of.parts);
    std::erase_if(taxes, [](const tax_sum& one) { return one.percent.empty(); });
    for (auto& one : taxes) one.net_minor = -one.net_minor, one.tax_minor = -one.tax_minor;
    return made + sums(taxes, true, -made_of.amount.minor, "2");
  }

  const order::state& sold_;
  const bill& bill_;
  const parties& who_;
  const runtime::asking& from_;
  const invoice_words& say_;
};

}  // namespace

std::string invoice_sheet(const order::state& sold, const invoice_book::document& paper, const std::string& invoice,
                          const runtime::asking& from) {
  return sheet_writer(sold, from).write(paper, invoice);
}

}  // namespace bv::commerce
