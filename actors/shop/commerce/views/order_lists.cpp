// Orders as lists: a customer's history, what staff search through, and what is to be picked.

#include <algorithm>
#include <bitvelocity/toolkit/accounts.hpp>
#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <map>

#include "actors/shop/commerce/rules/address.hpp"
#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/views/orders_by_customer.hpp"
#include "actors/shop/commerce/views/queries.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::commerce {
namespace {

using orders_by_customer::list_orders;
using orders_by_customer::my_orders;
using orders_by_customer::order_page;

/// Orders that one request sums up, or looks at for what is to be picked.
constexpr std::size_t orders_summed_max = 100'000;
constexpr std::size_t orders_held_back_max = 2'000;

/// Names and streets are sealed, so no index has them: they are opened for who searches, order by order.
std::string all_words_of(const order::state& whole, const runtime::asking& from) {
  auto text = whole.id + " " + whole.number + " " + whole.customer + " " + whole.tracking_code;
  const auto add = [&](const std::string& more) { text.append(" ").append(more); };
  for (const auto& one : whole.lines) add(one.sku), add(one.name);
  for (const auto& one : whole.parcels) add(one.tracking_code);
  if (!whole.particulars) return common::folded(text);
  const auto& who = whole.particulars->parties;
  add(from.plain(who.email));
  for (const auto& one : whole.particulars->bill.discounts) add(one.promotion);
  for (const auto* one : {&who.ship_to, &who.bill_to}) {
    if (!*one) continue;
    for (const auto* field :
         {&(*one)->name, &(*one)->company, &(*one)->line1, &(*one)->line2, &(*one)->city, &(*one)->phone})
      add(from.plain(*field));
    add(from.plain((*one)->postal_code));
  }
  return common::folded(text);
}

class order_search {
 public:
  order_search(const list_orders& query, const runtime::asking& from, std::string_view tenant,
               const runtime::projection_view& view)
      : query_(query),
        from_(from),
        tenant_(tenant),
        view_(view),
        words_(split(common::folded(query.text.value_or("")), ' ')) {}

  result<order_page> page() {
    BV_TRY(choose_index());
    order_page found;
    BV_ASSIGN(found.next_cursor, common::fill_page(view_, range_, range_.prefix.front(), query_.cursor, query_.limit,
                                                   [&](const common::index_entry& entry) -> result<bool> {
                                                     BV_ASSIGN(auto row, fetch(entry.value));
                                                     if (row) found.items.push_back(std::move(*row));
                                                     return row.has_value();
                                                   }));
    if (query_.with_totals) {
      BV_ASSIGN(found.totals, totals());
    }
    return found;
  }

 private:
  using row = orders_by_customer::order_row;

  /// The order that the text names outright, by its id or by its invoice; an empty row if none.
  [[nodiscard]] result<row> named() const {
    BV_ASSIGN(const auto paper, row_or_empty<invoice_book::document>(
                                    view_, row_key(order_table::invoice, {tenant_, as_code(*query_.text)})));
    return row_or_empty<row>(
        view_, row_key(order_table::row, {tenant_, paper.order_id.empty() ? *query_.text : paper.order_id}));
  }

  /// Whether the text names orders outright; then only those are walked.
  result<bool> narrow_to_named() {
    if (words_.empty()) return false;
    BV_ASSIGN(const auto one, named());
    if (!one.id.empty()) {
      const auto place = common::newest_first(one.placed_at) + one.id;
      range_ = {row_key(order_table::all, {tenant_, ""}), place, place + '\0'};
      return true;
    }
    const auto digits = bare_postal_code(*query_.text);
    if (digits.size() != 12) return false;
    range_ = {row_key(order_table::number,
                      {tenant_, digits.substr(0, 4) + "-" + digits.substr(4, 4) + "-" + digits.substr(8), ""})};
    BV_ASSIGN(const auto any, common::read_index(view_, range_, std::nullopt, 1));
    return !any.empty();
  }

  result<void> choose_index() {
    BV_ASSIGN(const bool is_named, narrow_to_named());
    if (is_named) return words_.clear(), result<void>();
    range_ = {query_.request != order::request::none
                  ? row_key(order_table::request, {tenant_, to_string(query_.request), ""})
              : query_.returns_open ? row_key(order_table::returns, {tenant_, ""})
              : query_.status != order::status::unplaced
                  ? row_key(order_table::status, {tenant_, to_string(query_.status), ""})
                  : row_key(order_table::all, {tenant_, ""})};
    if (query_.until.ns > 0) range_.first = common::newest_first({query_.until.ns - 1});
    if (query_.from.ns > 0) range_.last = common::newest_first({query_.from.ns - 1});
    return {};
  }

  [[nodiscard]] result<std::optional<row>> fetch(std::string_view id) const {
    BV_ASSIGN(auto one, row_or_empty<row>(view_, row_key(order_table::row, {tenant_, id})));
    if (one.id.empty()) return std::nullopt;  // another replica, which was ahead, has returned the index entry
    const auto country = query_.country.value_or("");
    if ((query_.status != order::status::unplaced && one.status != query_.status) ||
        (query_.request != order::request::none && one.request != query_.request) ||
        (query_.returns_open && one.returns_open == 0) || (!country.empty() && one.country != as_code(country)))
      return std::nullopt;
    if (words_.empty()) return one;
    BV_ASSIGN(const auto whole, whole_order(view_, tenant_, id));
    const auto text = all_words_of(whole, from_);
    const bool has_all = std::ranges::all_of(words_, [&](const auto& word) { return text.find(word) != text.npos; });
    return has_all ? std::optional(std::move(one)) : std::nullopt;
  }

  [[nodiscard]] result<std::vector<orders_by_customer::order_sum>> totals() const {
    BV_ASSIGN(const auto entries, common::read_index(view_, range_, std::nullopt, orders_summed_max + 1));
    if (entries.size() > orders_summed_max)
      return common::malformed("too_many_orders",
                               "totals are limited to " + std::to_string(orders_summed_max) +
                                   " orders; narrow the period with `from` and `until`",
                               "withTotals");
    std::vector<orders_by_customer::order_sum> sums;
    for (const auto& entry : entries) {
      BV_ASSIGN(const auto one, fetch(entry.value));
      if (!one) continue;
      auto sum = std::ranges::find(sums, one->total.currency, [](const auto& of) { return of.total.currency; });
      if (sum == sums.end()) sum = sums.insert(sum, {.total = {0, one->total.currency}});
      ++sum->orders;
      BV_ASSIGN(sum->total, plus(sum->total, one->total));
      sum->refunded_minor += one->refunded_minor;
    }
    return sums;
  }

  const list_orders& query_;
  const runtime::asking& from_;
  const std::string_view tenant_;
  const runtime::projection_view& view_;
  std::vector<std::string> words_;
  common::index_range range_;
};

result<order_page> answer_my_orders(const my_orders& query, const runtime::asking& from, std::string_view tenant,
                                    const runtime::projection_view& view) {
  if (from.principal.empty())
    return failure(error_kind::unauthenticated, "caller_unknown", "the caller is not identified; send credentials");
  if (!entity_key::make(tenant, "cart", from.principal)) return order_page{};  // no customer can be called that
  std::optional<bytes> after;
  if (query.cursor && !query.cursor->empty()) {
    BV_ASSIGN(after, common::from_cursor(order_table::customer, *query.cursor));
  }
  BV_ASSIGN(auto customers, former_guests(tenant, from));
  customers.push_back(from.principal);
  // Places sort by time in each customer's index, so one cursor serves all of them.
  std::map<bytes, bytes> ids_by_place;
  for (const auto& customer : customers) {
    BV_ASSIGN(auto entries, common::read_index(view, {row_key(order_table::customer, {tenant, customer, ""})}, after,
                                               query.limit + 1));
    for (auto& entry : entries) ids_by_place.emplace(std::move(entry.place), std::move(entry.value));
  }
  order_page page;
  for (const auto& [place, id] : ids_by_place) {
    if (page.items.size() == query.limit) {
      page.next_cursor = common::to_cursor(order_table::customer, *after);
      break;
    }
    BV_ASSIGN(auto row, common::row_at<orders_by_customer::order_row>(view, row_key(order_table::row, {tenant, id})));
    if (row) page.items.push_back(*std::move(row));
    after = place;
  }
  return page;
}

result<order_page> answer_list_orders(const list_orders& query, const runtime::asking& from, std::string_view tenant,
                                      const runtime::projection_view& view) {
  BV_ASSIGN(auto page, order_search(query, from, tenant, view).page());
  if (from.has_scope("person:read:any"))
    for (auto& row : page.items)
      if (!row.email) row.email = identity::find_account_email(from, tenant, row.customer);
  return page;
}

desk::packet packet_of(const order::state& whole, const order::unit_list& lines, std::string return_id = {}) {
  desk::packet made{.order_id = whole.id,
                    .number = whole.number,
                    .return_id = std::move(return_id),
                    .lines = {lines.begin(), lines.end()}};
  if (!whole.particulars) return made;
  made.to = whole.particulars->parties.ship_to;
  if (whole.particulars->bill.shipping) made.method = whole.particulars->bill.shipping->method;
  return made;
}

/// The goods of an exchange are no line of their order.
std::string name_to_pick(const order::state& whole, const std::string& sku, const runtime::asking& from,
                         std::string_view tenant) {
  if (const auto* const ordered = whole.lines.find(sku)) return ordered->name;
  const auto stock = find_stock(from, tenant, sku);
  return stock ? name_in(*stock, "") : "";
}

result<desk::picking> picking_list(const desk::picking_list& query, const runtime::asking& from,
                                   std::string_view tenant, const runtime::projection_view& view) {
  desk::picking list;
  std::map<std::string, desk::pick> by_sku;
  const auto pack = [&](const order::state& whole, desk::packet packet) {
    if (list.packets.size() == query.limit || packet.lines.empty() || !whole.disputes.empty()) return;
    for (const auto& one : packet.lines) {
      const auto [pick, first] = by_sku.try_emplace(one.sku, desk::pick{one.sku});
      if (first) pick->second.name = name_to_pick(whole, one.sku, from, tenant);
      pick->second.quantity += one.quantity;
    }
    list.packets.push_back(std::move(packet));
  };
  for (const bool exchanges : {true, false}) {
    const auto prefix = exchanges ? row_key(order_table::returns, {tenant, ""})
                                  : row_key(order_table::status, {tenant, to_string(order::status::paid), ""});
    BV_ASSIGN(const auto entries, common::read_index(view, {.prefix = prefix, .descending = true}, std::nullopt,
                                                     query.limit + orders_held_back_max));
    for (auto entry = entries.begin(); entry != entries.end() && list.packets.size() < query.limit; ++entry) {
      BV_ASSIGN(const auto whole, whole_order(view, tenant, entry->value));
      if (!exchanges && whole.request == order::request::none) pack(whole, packet_of(whole, in_the_house(whole)));
      for (const auto& one : whole.returns)
        if (exchanges && one.status == order::return_status::to_send)
          pack(whole, packet_of(whole, one.exchange_for, one.id));
    }
  }
  for (auto& [_, pick] : by_sku) list.picks.push_back(std::move(pick));
  return list;
}

}  // namespace

std::unique_ptr<runtime::query_handler> make_my_orders(view_handle view) {
  return std::make_unique<common::query_of<my_orders, order_page>>(std::move(view), answer_my_orders);
}

std::unique_ptr<runtime::query_handler> make_list_orders(view_handle view) {
  return std::make_unique<common::query_of<list_orders, order_page>>(std::move(view), answer_list_orders);
}

std::unique_ptr<runtime::query_handler> make_picking_list(view_handle view) {
  return std::make_unique<common::query_of<desk::picking_list, desk::picking>>(std::move(view), picking_list);
}

}  // namespace bv::commerce
