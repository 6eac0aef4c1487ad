// What providers have said, and when payments were captured. The payments themselves are in the shop's own list: so a
// checkout costs this table one key.
//
//   r/<tenant>/<reconciliation>             the run
//   e/<tenant>/<reconciliation>/<payment>   what the provider says of it
//   c/<tenant>/<time><payment>              → payment
//   m/<tenant>/<payment>                    how much the provider's refunds and chargebacks differ from the payment's
//   f/<tenant>/<time><payment>/<refund>     a failed refund

#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/projection.hpp>

#include "actors/shared/providers/contracts/differences.hpp"
#include "actors/shared/providers/contracts/failed_refunds.hpp"
#include "actors/shared/providers/providers.hpp"
#include "actors/shared/providers/views/keys.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"

namespace bv::providers {
namespace {

bytes sortable_time(timestamp at) { return common::ascending(static_cast<std::uint64_t>(at.ns)); }

result<void> note_payment(const runtime::logged_event& logged, runtime::projection_rows& rows) {
  namespace payment = commerce::payment;
  payment::event happened;
  BV_TRY(payment::contract::decode(logged.payload, happened));
  const auto tenant = logged.entity.tenant();
  const bytes id(logged.entity.id());
  if (const auto* fact = std::get_if<payment::captured>(&happened))
    rows.insert(common::key_buffer('c', {tenant, sortable_time(fact->at)}).append(id).view(), id);
  if (const auto* fact = std::get_if<payment::dispute_recorded>(&happened))
    rows.put(correction_key(tenant, id), encode(failed_refunds::correction{fact->correction_minor, fact->at}));
  if (const auto* fact = std::get_if<payment::refund_updated>(&happened)) {
    rows.put(correction_key(tenant, id), encode(failed_refunds::correction{fact->correction_minor, fact->at}));
    const auto& refund = fact->refund;
    const auto key = failed_refunds_prefix(tenant) + sortable_time(refund.at) + id + "/" + refund.id;
    if (refund.status == payment::refund_status::failed)
      rows.put(key, encode(failed_refunds::failed_refund{id, refund.id, refund.amount, refund.failure, fact->at}));
    else if (fact->previous == payment::refund_status::failed)
      rows.remove(key);
  }
  return {};
}

/// Two entries for one payment are added up: a card that was charged twice then shows as a difference.
result<void> note_entry(const bytes& prefix, processor::entry told, runtime::projection_rows& rows) {
  const auto key = prefix + (told.payment_id.empty() ? "?" + told.reference : told.payment_id);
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
  std::string name() const override { return "provider_statements"; }
  std::uint32_t revision() const override { return 2; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override {
    return {{"reconciliation"},
            runtime::interest_in<commerce::payment::contract, commerce::payment::captured,
                                 commerce::payment::refund_updated, commerce::payment::dispute_recorded>()};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    if (logged.entity.type() == "payment") return note_payment(logged, rows);
    reconciliation::event happened;
    BV_TRY(reconciliation::contract::decode(logged.payload, happened));
    const auto tenant = logged.entity.tenant(), id = logged.entity.id();
    if (const auto* page = std::get_if<reconciliation::page_read>(&happened)) {
      for (const auto& one : page->entries) BV_TRY(note_entry(entries_prefix(tenant, id), one, rows));
      return {};
    }
    BV_ASSIGN(auto run, row_or_empty<differences::run>(rows, run_key(tenant, id)));
    if (const auto* fact = std::get_if<reconciliation::began>(&happened))
      run = {reconciliation::status::reading, fact->since, fact->settled_by};
    if (std::holds_alternative<reconciliation::finished>(happened)) run.status = reconciliation::status::done;
    if (std::holds_alternative<reconciliation::failed>(happened)) run.status = reconciliation::status::failed;
    rows.put(run_key(tenant, id), encode(run));
    return {};
  }
};

}  // namespace

std::unique_ptr<runtime::projection> make_provider_statements() { return std::make_unique<statements_projection>(); }

}  // namespace bv::providers
