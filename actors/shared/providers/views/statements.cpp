// What providers have said, and when payments were captured. The payments themselves are in the shop's own list: so a
// checkout costs this table one key.
//
//   r/<tenant>/<reconciliation>             the run
//   e/<tenant>/<reconciliation>/<payment>   what the provider says of it
//   c/<tenant>/<time><payment>              → payment
//   m/<tenant>/<payment>                    how much the provider's refunds and chargebacks differ from the payment's
//   f/<tenant>/<time><payment>/<refund>     a failed refund
//   w/<tenant>/<time><payment>/<refund>     a refund that has not reached the customer
//   v/<tenant>/<time><payment>/<refund>     a refund or a bank transfer
//   u/<tenant>/<top-up>                     its row
//   t/<tenant>/<time><top-up>               → top-up, once it is credited
//   x/<tenant>/<payment>                    what the provider last said of it, for its fee

#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/projection.hpp>

#include "actors/shared/processor/charge_back.hpp"
#include "actors/shared/providers/contracts/differences.hpp"
#include "actors/shared/providers/contracts/failed_refunds.hpp"
#include "actors/shared/providers/contracts/movements.hpp"
#include "actors/shared/providers/providers.hpp"
#include "actors/shared/providers/views/keys.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/wallet/contracts/intent.hpp"

namespace bv::providers {
namespace {

using movements::movement;
using movements::movement_kind;

bytes place_of_movement(const movement& moved) {
  return sortable_time(moved.at) + moved.payment_id + "/" + moved.refund_id;
}

void note_movement(std::string_view tenant, const movement& moved, runtime::projection_rows& rows) {
  rows.put(movements_prefix(tenant) + place_of_movement(moved), encode(moved));
}

/// A chargeback is in the list of disputes, with the whole loss. `booked` is the status of an unpaid bank transfer.
void note_refund(std::string_view tenant, const std::string& payment_id, const commerce::payment::refund& refund,
                 runtime::projection_rows& rows) {
  using enum commerce::payment::refund_status;
  if (common::is_charge_back(refund.id)) return;
  const movement moved{movement_kind::refund, payment_id,         refund.id,      refund.amount,
                       refund.status,         refund.provider_id, refund.failure, refund.at};
  note_movement(tenant, moved, rows);
  auto key = waiting_refunds_prefix(tenant) + place_of_movement(moved);
  if (refund.status == booked || refund.status == owed || refund.status == pending || refund.status == failed)
    rows.put(std::move(key), encode(moved));
  else
    rows.remove(std::move(key));
}

result<void> note_top_up(const runtime::logged_event& logged, runtime::projection_rows& rows) {
  namespace intent = payments::intent;
  intent::event happened;
  BV_TRY(intent::contract::decode(logged.payload, happened));
  const auto tenant = logged.entity.tenant();
  const auto key = top_up_key(tenant, logged.entity.id());
  if (const auto* fact = std::get_if<intent::asked>(&happened)) {
    if (fact->purpose == intent::purpose::top_up)
      rows.put(key, encode(movements::top_up_row{fact->id, fact->to, fact->amount, intent::status::under_way, fact->at,
                                                 fact->at}));
    return {};
  }
  BV_ASSIGN(auto row, row_or_empty<movements::top_up_row>(rows, key));
  if (row.id.empty()) return {};
  row.updated_at = logged.at;
  if (const auto* fact = std::get_if<intent::collecting>(&happened)) row.provider_reference = fact->reference;
  if (std::holds_alternative<intent::refused>(happened)) row.status = intent::status::refused;
  if (const auto* fact = std::get_if<intent::settled>(&happened)) {
    row.status = intent::status::paid;
    rows.put(credited_top_ups_prefix(tenant) + sortable_time(fact->at) + row.id, row.id);
  }
  if (const auto* fact = std::get_if<intent::withdrawal_recorded>(&happened)) {
    const auto& taken = row.withdrawals.put(fact->withdrawal);
    const auto status =
        taken.failed ? commerce::payment::refund_status::failed : commerce::payment::refund_status::booked;
    if (!taken.is_dispute && row.status == intent::status::paid)
      note_movement(tenant,
                    {movement_kind::top_up_refund,
                     row.id,
                     taken.id,
                     {taken.minor, row.amount.currency},
                     status,
                     taken.id,
                     {},
                     taken.at},
                    rows);
  }
  rows.put(key, encode(row));
  return {};
}

result<void> note_payment(const runtime::logged_event& logged, runtime::projection_rows& rows) {
  namespace payment = commerce::payment;
  payment::event happened;
  BV_TRY(payment::contract::decode(logged.payload, happened));
  const auto tenant = logged.entity.tenant();
  const bytes id(logged.entity.id());
  if (const auto* fact = std::get_if<payment::captured>(&happened))
    rows.insert(common::key_buffer('c', {tenant, sortable_time(fact->at)}).append(id).view(), id);
  const auto note_transfer = [&](movement_kind kind, const auto& fact) {
    note_movement(
        tenant, {kind, id, std::to_string(logged.version), fact.amount, payment::refund_status::paid, {}, {}, fact.at},
        rows);
  };
  if (const auto* fact = std::get_if<payment::transfer_received>(&happened))
    note_transfer(movement_kind::transfer_received, *fact);
  if (const auto* fact = std::get_if<payment::transfer_repaid>(&happened))
    note_transfer(movement_kind::transfer_repaid, *fact);
  if (const auto* fact = std::get_if<payment::refund_made>(&happened))
    note_refund(tenant, id, {fact->refund_id, fact->amount, fact->at, fact->status, 0, {}, {}, {}}, rows);
  if (const auto* fact = std::get_if<payment::dispute_recorded>(&happened))
    rows.put(correction_key(tenant, id), encode(failed_refunds::correction{fact->correction_minor, fact->at}));
  if (const auto* fact = std::get_if<payment::refund_updated>(&happened)) {
    rows.put(correction_key(tenant, id), encode(failed_refunds::correction{fact->correction_minor, fact->at}));
    const auto& refund = fact->refund;
    note_refund(tenant, id, refund, rows);
    const auto key = failed_refunds_prefix(tenant) + sortable_time(refund.at) + id + "/" + refund.id;
    if (refund.status == payment::refund_status::failed)
      rows.put(key, encode(failed_refunds::failed_refund{id, refund.id, refund.amount, refund.failure, fact->at}));
    else if (fact->previous == payment::refund_status::failed)
      rows.remove(key);
  }
  return {};
}

/// Two entries for one payment are added up: a card that was charged twice then shows as a difference.
result<void> note_entry(const runtime::logged_event& logged, bool is_top_up, processor::entry told,
                        runtime::projection_rows& rows) {
  const auto tenant = logged.entity.tenant();
  const auto name = name_of_payment(is_top_up, told.payment_id.empty() ? "?" + told.reference : told.payment_id);
  if (told.fee && !told.payment_id.empty()) rows.put(last_entry_key(tenant, name), encode(told));
  const auto key = entries_prefix(tenant, logged.entity.id()) + name;
  BV_ASSIGN(const auto before, row_or_empty<processor::entry>(rows, key));
  told.held += before.held;
  told.taken += before.taken;
  told.given_back += before.given_back;
  told.disputed |= before.disputed;
  rows.put(key, encode(told));
  return {};
}

class statements_projection final : public runtime::projection {
 public:
  std::string name() const override { return std::string(provider_statements_name); }
  std::uint32_t revision() const override { return 3; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override {
    namespace payment = commerce::payment;
    namespace intent = payments::intent;
    return {{"reconciliation"},
            runtime::interest_in<payment::contract, payment::captured, payment::refund_made, payment::refund_updated,
                                 payment::dispute_recorded, payment::transfer_received, payment::transfer_repaid>(),
            runtime::interest_in<intent::contract, intent::asked, intent::collecting, intent::settled, intent::refused,
                                 intent::withdrawal_recorded>()};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    if (logged.entity.type() == "payment") return note_payment(logged, rows);
    if (logged.entity.type() == "intent") return note_top_up(logged, rows);
    reconciliation::event happened;
    BV_TRY(reconciliation::contract::decode(logged.payload, happened));
    const auto tenant = logged.entity.tenant(), id = logged.entity.id();
    if (const auto* page = std::get_if<reconciliation::page_read>(&happened)) {
      for (const auto& one : page->entries) BV_TRY(note_entry(logged, page->top_ups, one, rows));
      return {};
    }
    BV_ASSIGN(auto run, row_or_empty<differences::run>(rows, run_key(tenant, id)));
    if (const auto* fact = std::get_if<reconciliation::began>(&happened))
      run = {reconciliation::status::reading, fact->since, fact->settled_by};
    if (const auto* fact = std::get_if<reconciliation::page_wanted>(&happened)) run.has_top_ups = fact->top_ups;
    if (std::holds_alternative<reconciliation::finished>(happened)) run.status = reconciliation::status::done;
    if (std::holds_alternative<reconciliation::failed>(happened)) run.status = reconciliation::status::failed;
    rows.put(run_key(tenant, id), encode(run));
    return {};
  }
};

}  // namespace

std::unique_ptr<runtime::projection> make_provider_statements() { return std::make_unique<statements_projection>(); }

}  // namespace bv::providers
