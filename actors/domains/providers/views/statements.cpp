// What providers have said, and when payments were captured. The payments themselves are in the shop's own list: so a
// checkout costs this table one key.
//
//   r/<tenant>/<reconciliation>             the run
//   e/<tenant>/<reconciliation>/<payment>   what the provider says of it
//   c/<tenant>/<time><payment>              → payment

#include "actors/common/listing.hpp"
#include "actors/domains/commerce/contracts/payment.hpp"
#include "actors/domains/providers/contracts/differences.hpp"
#include "actors/domains/providers/providers.hpp"
#include "actors/domains/providers/views/keys.hpp"
#include "actors/runtime/log/interest_in.hpp"

namespace bv::providers {
namespace {

result<void> note_capture(const runtime::logged_event& logged, runtime::projection_rows& rows) {
  commerce::payment::event happened;
  BV_TRY(commerce::payment::contract::decode(logged.payload, happened));
  const auto at = static_cast<std::uint64_t>(std::get<commerce::payment::captured>(happened).at.ns);
  const bytes id(logged.entity.id());
  rows.put(captures_prefix(logged.entity.tenant()) + common::ascending(at) + id, id);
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
  std::uint32_t revision() const override { return 1; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override {
    return {{"reconciliation"}, runtime::interest_in<commerce::payment::contract, commerce::payment::captured>()};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    if (logged.entity.type() == "payment") return note_capture(logged, rows);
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
