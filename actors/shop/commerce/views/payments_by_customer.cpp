// A customer's payments, newest first:
//
//   p/<tenant>/<id>                            the row
//   c/<tenant>/<customer>/<newest first><id>   → id
//   r/<tenant>/<id>                            → id, while staff have to repay some of a bank transfer

#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/projection.hpp>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/shop/commerce/contracts/payments_by_customer.hpp"
#include "actors/shop/commerce/rules/payments/payment_waits.hpp"
#include "actors/shop/commerce/views/payment_rows.hpp"
#include "actors/shop/commerce/views/queries.hpp"

namespace bv::commerce {
namespace {

using common::fill_page;
using common::index_entry;
using common::index_range;
using common::newest_first;
using common::query_of;

using payments_by_customer::my_payments;
using payments_by_customer::payment_page;
using payments_by_customer::payment_row;

bytes customer_payments(std::string_view tenant, std::string_view customer) {
  bytes key("c/");
  key.append(tenant).append("/").append(customer).append("/");
  return key;
}

void move_to(payment_row& row, payment::status status, timestamp at) {
  row.status = status;
  row.updated_at = at;
}
void apply_to(payment_row& row, const payment::requested& fact) {
  row = {fact.id, fact.customer, fact.order_id, payment::status::requested, fact.amount, 0, fact.at, fact.at};
  if (fact.means) row.provider = fact.means->provider;
}
void apply_to(payment_row& row, const payment::authorized& fact) {
  if (row.provider == provider::card) row.provider_reference = fact.authorization_code;
  move_to(row, payment::status::authorized, fact.at);
}
void apply_to(payment_row& row, const payment::charge_started& fact) { row.reference = fact.reference; }
void apply_to(payment_row& row, const payment::repayment_recorded& fact) { row.updated_at = fact.at; }
void apply_to(payment_row& row, const payment::declined& fact) { move_to(row, payment::status::declined, fact.at); }
void apply_to(payment_row& row, const payment::attempt_failed& fact) { row.updated_at = fact.at; }
void apply_to(payment_row& row, const payment::captured& fact) { move_to(row, payment::status::captured, fact.at); }
void apply_to(payment_row& row, const payment::voided& fact) { move_to(row, payment::status::voided, fact.at); }
bool is_waiting(payment::refund_status status) {
  return status == payment::refund_status::owed || status == payment::refund_status::pending;
}
void count_refund(payment_row& row, bool fully_booked, timestamp at) {
  move_to(row, fully_booked && row.failed_refunds == 0 ? payment::status::refunded : payment::status::captured, at);
}
void apply_to(payment_row& row, const payment::refund_made& fact) {
  row.refunded_minor += fact.amount.minor;
  if (is_waiting(fact.status)) ++row.waiting_refunds;
  count_refund(row, fact.left.minor == 0, fact.at);
}
void apply_to(payment_row& row, const payment::refund_updated& fact) {
  if (is_waiting(fact.previous)) --row.waiting_refunds;
  if (is_waiting(fact.refund.status)) ++row.waiting_refunds;
  if (fact.previous == payment::refund_status::failed) --row.failed_refunds;
  if (fact.refund.status == payment::refund_status::failed) ++row.failed_refunds;
  count_refund(row, row.refunded_minor == row.amount.minor, fact.at);
}
void apply_to(payment_row& row, const payment::dispute_recorded& fact) { row.updated_at = fact.at; }
void apply_to(payment_row& row, const payment::timed_out& fact) { move_to(row, payment::status::timed_out, fact.at); }
void apply_to(payment_row& row, const payment::customer_awaited& fact) {
  row.provider_reference = fact.reference;
  row.updated_at = fact.at;
}
void apply_to(payment_row& row, const payment::transfer_received& fact) {
  row.transfer_received = true;
  row.updated_at = fact.at;
}
void apply_to(payment_row& row, const payment::transfer_repaid& fact) {
  row.repaid_minor += fact.amount.minor;
  row.updated_at = fact.at;
}

bytes transfers_to_repay(std::string_view tenant) { return bytes("r/").append(tenant).append("/"); }

void index_repayment(payment_row& row, std::string_view tenant, runtime::projection_rows& rows) {
  if (!row.transfer_received) return;
  row.to_repay_minor = payment::transfer_owed_back(row.status, row.amount.minor, row.refunded_minor) - row.repaid_minor;
  if (row.to_repay_minor > 0)
    rows.put(transfers_to_repay(tenant) + row.id, row.id);
  else
    rows.remove(transfers_to_repay(tenant) + row.id);
}

class payments_projection final : public runtime::projection {
 public:
  std::string name() const override { return std::string(payments_view_name); }
  std::uint32_t revision() const override { return 2; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override { return {{"payment"}}; }
  std::optional<runtime::per_shard_rows> per_shard() const override {
    const auto owner_of = [](bytes_view key) {
      return key.starts_with('p') ? runtime::owner_in_key(key, 2, "payment") : std::nullopt;
    };
    const auto linked_key = [](bytes_view key, bytes_view id) {
      return key.starts_with('p') ? bytes() : payment_key(key.substr(2, key.find('/', 2) - 2), id);
    };
    return runtime::per_shard_rows{.owner_of = owner_of, .linked_key = linked_key, .is_checked = false};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    payment::event happened;
    BV_TRY(payment::contract::decode(logged.payload, happened));
    const auto tenant = logged.entity.tenant();
    const common::key_buffer key('p', {tenant, logged.entity.id()});
    BV_ASSIGN(const auto edited, common::edit_entity_row<payment_row>(rows, key.view(), logged));
    auto& row = edited->value;
    // One that was voided before it was asked for is nobody's.
    if (!edited->existed && !std::holds_alternative<payment::requested>(happened)) return {};
    std::visit([&](const auto& fact) { apply_to(row, fact); }, happened);
    if (!edited->existed)
      rows.insert(common::key_buffer('c', {tenant, row.customer, newest_first(row.requested_at)}).append(row.id).view(),
                  row.id);
    index_repayment(row, tenant, rows);
    rows.put_decoded(key.view(), edited);
    return {};
  }
};

result<payment_page> page_of_payments(const index_range& range, const auto& query, std::string_view tenant,
                                      const runtime::projection_view& view) {
  payment_page page;
  BV_ASSIGN(page.next_cursor,
            fill_page(view, range, 'p', query.cursor, query.limit, [&](const index_entry& entry) -> result<bool> {
              BV_ASSIGN(const auto stored, view.get(payment_key(tenant, entry.value)));
              if (!stored) return false;
              payment_row row;
              BV_TRY(decode(*stored, row));
              page.items.push_back(std::move(row));
              return true;
            }));
  return page;
}

result<payment_page> answer_my_payments(const my_payments& query, const runtime::caller& from, std::string_view tenant,
                                        const runtime::projection_view& view) {
  if (from.principal.empty())
    return failure(error_kind::unauthenticated, "caller_unknown", "the caller is not identified; send credentials");
  if (!entity_key::make(tenant, "cart", from.principal)) return payment_page{};  // no customer can be called that
  return page_of_payments({customer_payments(tenant, from.principal)}, query, tenant, view);
}

result<payment_page> answer_transfers_to_repay(const payments_by_customer::list_transfers_to_repay& query,
                                               const runtime::caller& /*from*/, std::string_view tenant,
                                               const runtime::projection_view& view) {
  return page_of_payments({transfers_to_repay(tenant)}, query, tenant, view);
}

}  // namespace

std::unique_ptr<runtime::projection> make_payments_by_customer() { return std::make_unique<payments_projection>(); }

std::unique_ptr<runtime::query_handler> make_my_payments(view_handle view) {
  return std::make_unique<query_of<my_payments, payment_page>>(std::move(view), answer_my_payments);
}

std::unique_ptr<runtime::query_handler> make_list_transfers_to_repay(view_handle view) {
  return std::make_unique<query_of<payments_by_customer::list_transfers_to_repay, payment_page>>(
      std::move(view), answer_transfers_to_repay);
}

}  // namespace bv::commerce
