#include "actors/shop/letters/order_letter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bitvelocity/toolkit/encoding.hpp>
#include <bitvelocity/toolkit/language.hpp>
#include <bitvelocity/toolkit/strings.hpp>

#include "actors/shop/commerce/rules/address.hpp"
#include "actors/shop/letters/words.hpp"

namespace bv::notifications {
namespace {

namespace order = commerce::order;

/// Not a valid user ID, so that no user owns the merchant's notifications or can opt out of them.
constexpr std::string_view merchant_recipient = "(merchant)";

/// Writes one letter from top to bottom.
class order_writer {
 public:
  /// Without `language` it writes in that of the checkout.
  explicit order_writer(const order::state& about, std::string_view language = {})
      : order_(about),
        parties_(about.particulars ? about.particulars->parties : commerce::parties{}),
        say_(words_in(language.empty() ? std::string_view(parties_.language) : language)),
        number_(about.number.empty() ? about.id : about.number) {}

  void paid() {
    begin(topic::orders, say_.paid);
    purchase();
  }

  letter::compose for_merchant() && {
    begin(topic::orders, {"New order {}", "You have a new order", "It is paid and ready to ship."});
    made_.recipient = merchant_recipient;
    made_.email.clear();
    made_.to_merchant = true;
    made_.link_base = letter::link_base::merchant_admin;
    for (auto& block : made_.content.blocks)
      if (block.kind == block_kind::button) block.text = "Open the order";
    purchase();
    if (!parties_.email.empty()) {
      heading("Customer");
      add(block_kind::address, "{0}");
      made_.content.blocks.back().personal = {{parties_.email}};
    }
    add(block_kind::small_print, order_line() + "\n" + date_line());
    add(block_kind::small_print, "You are getting this message because the storefront settings name your address.");
    return std::move(made_);
  }

  void purchase() {
    heading(order_line());
    std::int64_t goods_minor = 0;
    for (const auto& one : order_.lines) {
      const auto minor = one.unit_price.minor * one.quantity;
      goods_minor += minor;
      add(block_kind::item, one.name, amount(minor),
          fmt::format("{} × {}", one.quantity, amount(one.unit_price.minor)));
    }
    sums(order_.particulars ? order_.particulars->bill : commerce::bill{}, goods_minor);
    delivery_address();
  }

  void shipped(const std::string& parcel_id) {
    begin(topic::parcels, say_.shipped);
    const auto* const parcel = order_.parcels.find(parcel_id);
    if (const auto& code = parcel ? parcel->tracking_code : order_.tracking_code; !code.empty()) {
      heading(say_.tracking);
      add(block_kind::address, parcel && !parcel->carrier.empty() ? parcel->carrier + " " + code : code);
    }
    if (parcel) goods(say_.in_this_parcel, parcel->lines);
    delivery_address();
  }

  void transfer_awaited(const commerce::bank_account& account, timestamp pay_by) {
    begin(topic::orders, say_.transfer_awaited);
    std::vector<std::string> lines;
    const auto add_line = [&](std::string_view label, const std::string& value) {
      if (!value.empty()) lines.push_back(fmt::format("{}: {}", label, value));
    };
    add_line(say_.account_holder, account.holder);
    add_line(say_.account_number, account.number);
    add_line(say_.bank_code, account.bank_code);
    add_line(say_.bank_name, account.bank_name);
    add_line(say_.reference, number_);
    heading(say_.bank_details);
    add(block_kind::address, join(lines, "\n"));
    add(block_kind::total, say_.total, amount(order_.total.minor));
    const auto day = common::date_in(say_.language, pay_by, parties_.seller ? parties_.seller->time_zone : "");
    add(block_kind::paragraph, fmt::format(fmt::runtime(say_.pay_before), day));
  }

  void delivered() {
    begin(topic::parcels, say_.delivered);
    delivery_address();
  }

  void cancelled() {
    begin(topic::orders, say_.cancelled);
    goods(order_line(), order_.lines);
  }

  void refunded(const std::string& refund_id) {
    const auto* const refund = order_.refunds.find(refund_id);
    begin(topic::returns, refund && refund->amount.minor == 0 ? say_.nothing_refunded : say_.refunded);
    heading(order_line());
    if (!refund)
      return add(block_kind::total, say_.amount_refunded, amount(order_.refunded.value_or(order_.total).minor));
    for (const auto& one : refund->parts)
      add(block_kind::item, one.sku.empty() ? std::string(say_.shipping) : name_of(one.sku), amount(one.minor),
          one.reclaimed ? std::string(one.minor < 0 ? say_.deducted : say_.paid_back) : std::string());
    add(block_kind::total, say_.amount_refunded, amount(refund->amount.minor));
    if (std::ranges::any_of(refund->parts, [](const auto& part) { return part.reclaimed && part.minor < 0; }))
      add(block_kind::paragraph, say_.deduction_rule);
  }

  void returning(order::topic step, const std::string& return_id) {
    const bool asked = step == order::topic::return_asked, declined = step == order::topic::return_declined;
    begin(topic::returns, asked ? say_.return_asked : declined ? say_.return_declined : say_.return_received);
    const auto* const it = order_.returns.find(return_id);
    if (!it) return;
    goods(say_.returned_goods, it->lines);
    if (!declined) goods(say_.in_exchange, it->exchange_for);
    if (declined) {
      heading(say_.reason);
      add(block_kind::address, "{0}");
      made_.content.blocks.back().personal = {{it->answer}};
    }
    if (asked && parties_.seller) {
      heading(say_.send_back_to);
      add(block_kind::address, parties_.seller->name + "\n" + parties_.seller->address);
    }
  }

  letter::compose signed_off() && {
    add(block_kind::small_print, order_line() + "\n" + date_line());
    add(block_kind::small_print, say_.why_this_mail);
    if (const auto& seller = parties_.seller) {
      auto lines = split(seller->name + "\n" + seller->address, '\n');
      if (!seller->tax_id.empty()) lines.push_back(fmt::format("{} {}", say_.tax_id, seller->tax_id));
      add(block_kind::small_print, join(lines, " · "));
    }
    return std::move(made_);
  }

 private:
  void begin(topic about, const opening& with) {
    made_ = {order_.customer, parties_.email, about, "order/" + order_.id,
             content{std::string(say_.language),
                     parties_.seller ? parties_.seller->name : "",
                     fmt::format(fmt::runtime(with.subject), number_),
                     std::string(with.text),
                     "/orders/",
                     {}}};
    made_.link_base = letter::link_base::storefront;
    append_percent_encoded(made_.content.link, order_.id);
    add(block_kind::title, with.title);
    add(block_kind::paragraph, with.text);
    add(block_kind::button, say_.view_order);
  }

  void add(block_kind kind, std::string_view text, std::string aside = {}, std::string detail = {}) {
    made_.content.blocks.push_back({kind, std::string(text), std::move(aside), std::move(detail), {}});
  }
  void heading(std::string_view text) { add(block_kind::heading, text); }

  void goods(std::string_view title, const auto& lines) {
    if (!lines.empty()) heading(title);
    for (const auto& one : lines) add(block_kind::item, name_of(one.sku), fmt::format("× {}", one.quantity));
  }

  /// The rows above the total add up to it.
  void sums(const commerce::bill& bill, std::int64_t goods_minor) {
    const bool taxes_on_top = !bill.tax_included && !bill.taxes.empty();
    if (bill.shipping || !bill.discounts.empty() || taxes_on_top)
      add(block_kind::row, say_.subtotal, amount(goods_minor));
    if (const auto& by = bill.shipping)
      add(block_kind::row, fmt::format("{} · {}", say_.shipping, by->name),
          by->price_minor == 0 ? std::string(say_.free) : amount(by->price_minor));
    for (const auto& one : bill.discounts) add(block_kind::row, one.name, amount(-one.minor));
    if (taxes_on_top) taxes(bill, say_.tax_on_top);
    add(block_kind::total, say_.total, amount(order_.total.minor));
    if (!taxes_on_top) taxes(bill, say_.tax_included);
  }

  void taxes(const commerce::bill& bill, std::string_view label) {
    for (auto one : bill.taxes) {
      std::ranges::replace(one.percent, '.', say_.decimal_mark);
      if (one.tax_minor != 0)
        add(block_kind::row, fmt::format(fmt::runtime(label), one.name, one.percent), amount(one.tax_minor));
    }
  }

  /// Sealed texts can't be joined: the lines are made of marks, for which they are put in when the letter is sent.
  void delivery_address() {
    if (!parties_.ship_to) return;
    std::vector<personal_text> personal;
    const auto mark = [&](std::string_view sealed) {
      if (sealed.empty()) return std::string();
      personal.push_back({std::string(sealed)});
      return fmt::format("{{{}}}", personal.size() - 1);
    };
    heading(say_.ship_to);
    add(block_kind::address, join(commerce::address_lines(*parties_.ship_to, say_.language, mark), "\n"));
    made_.content.blocks.back().personal = std::move(personal);
  }

  std::string order_line() const { return fmt::format(fmt::runtime(say_.order), number_); }
  std::string date_line() const {
    const auto day =
        common::date_in(say_.language, order_.placed_at, parties_.seller ? parties_.seller->time_zone : "");
    return fmt::format(fmt::runtime(say_.placed_on), day);
  }
  std::string amount(std::int64_t minor) const {
    return common::money_in(say_.language, {minor, order_.total.currency});
  }
  /// Goods of an exchange are no line of the order.
  std::string name_of(const std::string& sku) const {
    const auto* const line = order_.lines.find(sku);
    return line ? line->name : sku;
  }

  const order::state& order_;
  const commerce::parties parties_;
  const words& say_;
  const std::string number_;
  letter::compose made_;
};

}  // namespace

letter::compose order_letter(const order::customer_due& cause, const order::state& about) {
  order_writer pen(about);
  switch (cause.topic) {
    case order::topic::paid: pen.paid(); break;
    case order::topic::shipped: pen.shipped(cause.reference); break;
    case order::topic::delivered: pen.delivered(); break;
    case order::topic::cancelled: pen.cancelled(); break;
    case order::topic::refunded: pen.refunded(cause.reference); break;
    case order::topic::return_asked:
    case order::topic::return_received:
    case order::topic::return_declined: pen.returning(cause.topic, cause.reference); break;
  }
  return std::move(pen).signed_off();
}

letter::compose transfer_letter(const commerce::payment::customer_awaited& cause,
                                const commerce::payment::state& payment) {
  // A reaction can read only its event's entity, so this is the order as far as the payment knows it.
  order::state known;
  known.id = payment.order_id;
  known.number = cause.reference;
  known.customer = payment.customer;
  known.total = payment.amount.value();
  known.placed_at = payment.requested_at;
  known.particulars.emplace().parties = cause.contact.value();
  order_writer writer(known);
  writer.transfer_awaited(cause.account.value(), cause.pay_by);
  return std::move(writer).signed_off();
}

letter::compose merchant_letter(const order::state& about) { return order_writer(about, "en").for_merchant(); }

}  // namespace bv::notifications
