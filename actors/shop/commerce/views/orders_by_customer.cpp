// The read model of orders: each one whole, the lists that it is in, its documents, and what it adds to the day's figures.
// It is per shard. The documents are in the shard of the invoice book, and all other rows in that of their order.

#include "actors/shop/commerce/views/orders_by_customer.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/contract.hpp>
#include <bitvelocity/toolkit/projection.hpp>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/invoice_book.hpp"
#include "actors/shop/commerce/rules/orders/decisions.hpp"
#include "actors/shop/commerce/rules/orders/refund_parts.hpp"
#include "actors/shop/commerce/views/offers.hpp"
#include "actors/shop/commerce/views/sales.hpp"

namespace bv::commerce {
namespace {

using orders_by_customer::order_row;

constexpr std::string_view orders_name = "orders_by_customer";

bool waits_for_staff(const order::comeback& one) {
  using enum order::return_status;
  return one.status == asked || one.status == unavailable || one.status == to_send;
}

order_row row_of(const order::state& now) {
  const auto* const who = now.particulars ? &now.particulars->parties : nullptr;
  const auto* const to = who && who->ship_to ? &*who->ship_to : nullptr;
  const auto* const buyer = who && who->bill_to ? &*who->bill_to : to;
  return {now.id,
          now.customer,
          now.status,
          now.total,
          static_cast<std::uint32_t>(now.lines.size()),
          now.payment_id,
          now.reason,
          now.placed_at,
          now.updated_at,
          now.request,
          now.refunded ? now.refunded->minor : 0,
          now.number,
          to ? to->country : "",
          static_cast<std::uint32_t>(std::ranges::count_if(now.returns, waits_for_staff)),
          buyer ? std::optional(buyer->name) : std::nullopt,
          who && !who->email.empty() ? std::optional(who->email) : std::nullopt};
}

/// An order's row is two messages: its `order_row`, which lists and decisions decode alone, and then its state.
struct stored_order {
  desk::kept_order kept;
};

bytes encode(const stored_order& row) { return encode(row_of(row.kept.order)) + encode(row.kept); }

result<void> decode(bytes_view data, stored_order& row) {
  return decode(data.substr(schema::first_message_size(data)), row.kept);
}

/// `<table>/<parts>/<newest first><id>`
common::key_buffer order_index_key(char table, std::initializer_list<std::string_view> parts, const order::state& now) {
  common::key_buffer key(table, parts);
  key.append("/").append(common::newest_first(now.placed_at)).append(now.id);
  return key;
}

void evolve_and_index(std::string_view tenant, order::state& whole, const order::event& happened,
                      runtime::projection_rows& rows) {
  const auto enter = [&](char table, std::initializer_list<std::string_view> parts) {
    rows.insert(order_index_key(table, parts, whole).view(), whole.id);
  };
  const auto leave = [&](char table, std::initializer_list<std::string_view> parts) {
    rows.remove(bytes(order_index_key(table, parts, whole).view()));
  };
  const bool is_new = whole.id.empty();
  const auto old_status = whole.status;
  const auto old_request = whole.request;
  const bool had_returns = std::ranges::any_of(whole.returns, waits_for_staff);
  evolve(whole, happened);
  if (is_new) {
    enter(order_table::customer, {tenant, whole.customer});
    enter(order_table::all, {tenant});
    if (!whole.number.empty()) enter(order_table::number, {tenant, whole.number});
  }
  if (whole.status != old_status) {
    if (!is_new) leave(order_table::status, {tenant, to_string(old_status)});
    enter(order_table::status, {tenant, to_string(whole.status)});
  }
  if (whole.request != old_request) {
    if (old_request != order::request::none) leave(order_table::request, {tenant, to_string(old_request)});
    if (whole.request != order::request::none) enter(order_table::request, {tenant, to_string(whole.request)});
  }
  const bool has_returns = std::ranges::any_of(whole.returns, waits_for_staff);
  if (has_returns && !had_returns) enter(order_table::returns, {tenant});
  if (had_returns && !has_returns) leave(order_table::returns, {tenant});
}

result<void> enter_order(const runtime::logged_event& logged, runtime::projection_rows& rows) {
  order::event happened;
  BV_TRY(order::contract::decode(logged.payload, happened));
  if (std::holds_alternative<order::invoice_due>(happened) || std::holds_alternative<order::customer_due>(happened))
    return {};
  const auto tenant = logged.entity.tenant();
  const common::key_buffer key(order_table::row, {tenant, logged.entity.id()});
  BV_ASSIGN(const auto edited, common::edit_entity_row<stored_order>(rows, key.view(), logged));
  auto& kept = edited->value.kept;
  auto& whole = kept.order;
  if (whole.id.empty() && !std::holds_alternative<order::placed>(happened))
    return failure(error_kind::internal, "projection_gap", "an event of an order came before it was placed",
                   logged.entity.text());
  if (auto* const made = std::get_if<order::refund_recorded>(&happened); made && made->parts.empty())
    made->parts = refund_parts(whole, made->refund_id, made->amount.minor);
  const auto units_before = units_to_compare(kept, happened);
  BV_TRY(count_sales(tenant, kept, happened, rows));
  evolve_and_index(tenant, whole, happened, rows);
  if (units_before) BV_TRY(count_unit_changes(tenant, kept, *units_before, logged.at, rows));
  rows.put_decoded(key.view(), edited);
  return {};
}

result<void> enter_documents(const runtime::logged_event& logged, runtime::projection_rows& rows) {
  invoice_book::event happened;
  BV_TRY(invoice_book::contract::decode(logged.payload, happened));
  const auto* const fact = std::get_if<invoice_book::issued>(&happened);
  if (!fact) return {};
  const auto tenant = logged.entity.tenant();
  auto place = ~std::uint64_t{0};
  for (const auto& one : fact->documents) {
    auto encoded = encode(one);
    rows.put(row_key(order_table::invoice, {tenant, one.number}), encoded);
    rows.put(row_key(order_table::issued, {tenant, common::ascending(~logged.version) + common::ascending(place--)}),
             std::move(encoded));
    BV_TRY(change_row<desk::documents>(rows, row_key(order_table::documents, {tenant, one.order_id}),
                                       [&](auto& row) { row.all.push_back(one); }));
  }
  return {};
}

std::optional<runtime::row_owner> owner_of_order_row(bytes_view key) {
  if (key.starts_with(order_table::row)) return runtime::owner_in_key(key, 2, "order");
  const bool is_document = key.starts_with(order_table::documents) || key.starts_with(order_table::invoice) ||
                           key.starts_with(order_table::issued);
  if (!is_document) return std::nullopt;
  return runtime::row_owner{std::string("invoice_book/").append(the_shop), 1};
}

bytes order_of_index_entry(bytes_view key, bytes_view id) {
  constexpr std::array indices{order_table::all,     order_table::customer, order_table::status,
                               order_table::request, order_table::returns,  order_table::number};
  if (std::ranges::count(indices, key.front()) == 0) return {};
  return row_key(order_table::row, {key.substr(2, key.find('/', 2) - 2), id});
}

class orders_projection final : public runtime::projection {
 public:
  std::string name() const override { return std::string(orders_name); }
  std::uint32_t revision() const override { return 7; }
  std::vector<runtime::event_interest> interests() const override { return {{"order"}, {"invoice_book"}}; }
  std::optional<runtime::per_shard_rows> per_shard() const override {
    return runtime::per_shard_rows{
        .owner_of = owner_of_order_row, .linked_key = order_of_index_entry, .is_checked = false};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    return logged.entity.type() == "order" ? enter_order(logged, rows) : enter_documents(logged, rows);
  }
};

}  // namespace

std::optional<order_row> find_order(const runtime::context& about, std::string_view id) {
  return about.find<order_row>(orders_name, common::key_buffer(order_table::row, {about.self.tenant(), id}).view());
}

void expect_order(const runtime::projection_view& view, std::string_view tenant, std::string_view id) {
  view.expect(common::key_buffer(order_table::row, {tenant, id}).view());
  view.expect(common::key_buffer(order_table::documents, {tenant, id}).view());
}

result<order::state> whole_order(const runtime::projection_view& view, std::string_view tenant, std::string_view id) {
  BV_ASSIGN(auto kept, kept_order_of(view, tenant, id));
  return std::move(kept.order);
}

result<desk::kept_order> kept_order_of(const runtime::projection_view& view, std::string_view tenant,
                                       std::string_view id) {
  BV_ASSIGN(const auto data, view.get(row_key(order_table::row, {tenant, id})));
  if (!data) return desk::kept_order{};
  stored_order row;
  if (schema::first_message_size(*data) < data->size()) {
    BV_TRY(decode(*data, row));
  } else {
    // The table of an earlier revision is served during a rebuild.
    BV_ASSIGN(row.kept, row_or_empty<desk::kept_order>(view, row_key(order_table::whole, {tenant, id})));
  }
  return std::move(row.kept);
}

std::unique_ptr<runtime::projection> make_orders_by_customer() { return std::make_unique<orders_projection>(); }

}  // namespace bv::commerce
