// The payments as CSV, for matching with the provider's payouts and with bank statements. Money that came in is
// positive. A refund that the provider has not paid out has the amount 0, so that each column adds up to real money.

#include <algorithm>
#include <bitvelocity/toolkit/calendar.hpp>
#include <bitvelocity/toolkit/listing.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/shared/processor/contracts/payment_processor.hpp"
#include "actors/shared/providers/contracts/dispute_list.hpp"
#include "actors/shared/providers/contracts/movements.hpp"
#include "actors/shared/providers/providers.hpp"
#include "actors/shared/providers/views/keys.hpp"
#include "actors/shop/commerce/views/book_csv.hpp"
#include "actors/shop/commerce/views/payment_rows.hpp"
#include "actors/shop/commerce/views/sales.hpp"

namespace bv::providers {
namespace {

struct exported_movement {
  timestamp at;
  std::string type, status, provider_reference;
  common::money amount;
  std::optional<common::money> fee = {};
  std::string payment_id = {}, order_id = {}, reference = {}, customer = {};
  commerce::provider method = commerce::provider::card;
};

std::string id_of_capture(const common::index_entry& entry) { return entry.value; }

class movement_reader {
 public:
  movement_reader(const runtime::asking& from, std::string_view tenant, const runtime::projection_view& view,
                  const commerce::report_period& days)
      : from_(from), tenant_(tenant), view_(view), begins_(days.begins()), ends_(days.ends()) {}

  /// Oldest first. Error: `too_many_orders`.
  result<std::vector<exported_movement>> read() && {
    const auto first = sortable_time(begins_), last = sortable_time(ends_);
    BV_TRY(commerce::expect_payments(from_, tenant_, view_, {captures_prefix(tenant_), first, last}, {}, {},
                                     commerce::exported_rows_max, id_of_capture));
    BV_TRY(commerce::expect_payments(from_, tenant_, view_, {movements_prefix(tenant_), first, last}, {}, {},
                                     commerce::exported_rows_max, payment_of_movement));
    BV_TRY(add_each(view_, {captures_prefix(tenant_), first, last}, &movement_reader::add_capture));
    BV_TRY(add_each(view_, {credited_top_ups_prefix(tenant_), first, last}, &movement_reader::add_top_up));
    BV_TRY(add_each(view_, {movements_prefix(tenant_), first, last}, &movement_reader::add_movement));
    const auto place_before = [](timestamp at) { return common::newest_first({std::max<std::int64_t>(at.ns - 1, 0)}); };
    if (const auto* const disputes = from_.find_view ? from_.find_view(disputes_name) : nullptr)
      BV_TRY(add_each(*disputes, {dispute_times_prefix(tenant_), place_before(ends_), place_before(begins_)},
                      &movement_reader::add_dispute));
    std::ranges::stable_sort(rows_, {}, &exported_movement::at);
    return std::move(rows_);
  }

 private:
  result<void> add_each(const runtime::projection_view& table, const common::index_range& range,
                        result<void> (movement_reader::*add)(const common::index_entry&)) {
    const auto room = commerce::exported_rows_max - rows_.size();
    BV_ASSIGN(const auto entries, common::read_index(table, range, std::nullopt, room + 1));
    if (entries.size() > room) return commerce::export_too_large();
    for (const auto& entry : entries) BV_TRY((this->*add)(entry));
    return {};
  }

  static timestamp time_in(bytes_view place) {
    std::uint64_t ns = 0;
    for (const char byte : place.substr(0, sizeof ns)) ns = ns << 8U | static_cast<unsigned char>(byte);
    return {static_cast<std::int64_t>(ns)};
  }

  /// A row with the columns that describe the payment, which has its amount and its provider's reference.
  [[nodiscard]] result<exported_movement> row_for(bool is_top_up, const std::string& id, timestamp at) const {
    exported_movement row{at, is_top_up ? "top_up" : "payment", "paid", {}, {}};
    row.payment_id = id;
    if (is_top_up) {
      BV_ASSIGN(const auto top_up, row_or_empty<movements::top_up_row>(view_, top_up_key(tenant_, id)));
      row.provider_reference = top_up.provider_reference;
      row.amount = top_up.amount;
      row.customer = top_up.wallet;
      return row;
    }
    const auto payment = from_.find<commerce::payments_by_customer::payment_row>(commerce::payments_view_name,
                                                                                 commerce::payment_key(tenant_, id));
    if (!payment)
      return failure(error_kind::unavailable, "projection_not_ready", "the list of payments lacks " + id + "; retry");
    row.provider_reference = payment->provider_reference;
    row.amount = payment->amount;
    row.order_id = payment->order_id;
    row.reference = payment->reference;
    row.customer = payment->customer;
    row.method = payment->provider;
    return row;
  }

  result<void> add_payment(bool is_top_up, const common::index_entry& entry) {
    BV_ASSIGN(auto row, row_for(is_top_up, entry.value, time_in(entry.place)));
    if (row.method == commerce::provider::bank_transfer) return {};  // its receipt has the date
    BV_ASSIGN(const auto reported,
              row_or_empty<processor::entry>(view_, last_entry_key(tenant_, name_of_payment(is_top_up, entry.value))));
    row.fee = reported.fee;
    if (row.provider_reference.empty()) row.provider_reference = reported.reference;
    rows_.push_back(std::move(row));
    return {};
  }
  result<void> add_capture(const common::index_entry& entry) { return add_payment(false, entry); }
  result<void> add_top_up(const common::index_entry& entry) { return add_payment(true, entry); }

  result<void> add_movement(const common::index_entry& entry) {
    using enum movements::movement_kind;
    using commerce::payment::refund_status;
    movements::movement moved;
    BV_TRY(decode(entry.value, moved));
    BV_ASSIGN(auto row, row_for(moved.kind == top_up_refund, moved.payment_id, moved.at));
    if (moved.kind == refund && row.method == commerce::provider::bank_transfer) return {};  // its repayments count
    row.amount = moved.amount;
    if (moved.kind != transfer_received) {
      // A card provider debits a pending refund at once, but the ledger does not.
      const bool has_left = moved.status == refund_status::paid || moved.status == refund_status::booked ||
                            (moved.status == refund_status::pending && row.method == commerce::provider::card);
      row.type = moved.kind == top_up_refund ? "top_up_refund" : "refund";
      row.status = to_string(moved.status);
      row.amount.minor = has_left ? -moved.amount.minor : 0;
      if (moved.kind != transfer_repaid) row.provider_reference = moved.provider_reference;
    }
    rows_.push_back(std::move(row));
    return {};
  }

  result<void> add_dispute(const common::index_entry& entry) {
    const auto dispute = from_.find<dispute_list::dispute_row>(disputes_name, dispute_key(tenant_, entry.value));
    if (!dispute) return {};
    BV_ASSIGN(auto row, row_for(!dispute->wallet.empty(), dispute->payment_id, dispute->opened_at));
    const bool is_withheld = dispute->status == processor::dispute::status::open && !dispute->inquiry;
    row.type = "dispute";
    row.status = to_string(dispute->status);
    row.provider_reference = dispute->id;
    row.amount.minor = -(is_withheld ? dispute->amount.minor : dispute->lost_minor);
    row.fee = dispute->fee;
    rows_.push_back(std::move(row));
    return {};
  }

  const runtime::asking& from_;
  const std::string_view tenant_;
  const runtime::projection_view& view_;
  const timestamp begins_, ends_;
  std::vector<exported_movement> rows_;
};

result<movements::payments_file> export_payments(const movements::payments_as_csv& query, const runtime::asking& from,
                                                 std::string_view tenant, const runtime::projection_view& view) {
  BV_ASSIGN(const auto days, commerce::period_of(query.from, query.until, from, tenant));
  BV_ASSIGN(const auto rows, movement_reader(from, tenant, view, days).read());
  commerce::book_csv csv(
      "date,time,type,method,status,payment_id,order_id,reference,customer,provider_reference,currency,amount,fee,"
      "fee_currency");
  for (const auto& row : rows)
    csv.add_row({common::day_text(common::day_of(row.at, days.zone)), to_rfc3339(row.at), row.type,
                 std::string(to_string(row.method)), row.status, row.payment_id, row.order_id, row.reference,
                 row.customer, row.provider_reference},
                row.amount.currency, {row.amount.minor},
                {row.fee ? commerce::decimal_amount(*row.fee) : "", row.fee ? as_no_formula(row.fee->currency) : ""});
  auto file = std::move(csv).file();
  return movements::payments_file{std::move(file.media_type), std::move(file.content)};
}

}  // namespace

std::unique_ptr<runtime::query_handler> make_payments_as_csv(common::view_handle view) {
  return std::make_unique<common::query_of<movements::payments_as_csv, movements::payments_file>>(std::move(view),
                                                                                                  export_payments);
}

}  // namespace bv::providers
