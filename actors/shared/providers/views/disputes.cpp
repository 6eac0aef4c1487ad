//   d/<tenant>/<id>                 the row
//   t/<tenant>/<newest first><id>   → id
//   p/<tenant>/<payment>            how many of its disputes are open

#include <bitvelocity/toolkit/listing.hpp>

#include "actors/shared/providers/contracts/dispute_list.hpp"
#include "actors/shared/providers/providers.hpp"
#include "actors/shared/providers/rules/dispute_revision.hpp"
#include "actors/shared/providers/views/keys.hpp"

namespace bv::providers {
namespace {

namespace dispute = processor::dispute;
using dispute_list::dispute_row;

class disputes_projection final : public runtime::projection {
 public:
  std::string name() const override { return std::string(disputes_name); }
  std::uint32_t revision() const override { return 2; }
  std::vector<runtime::event_interest> interests() const override { return {{"dispute"}}; }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    dispute::event happened;
    BV_TRY(dispute::contract::decode(logged.payload, happened));
    const auto tenant = logged.entity.tenant();
    const auto key = dispute_key(tenant, logged.entity.id());
    BV_ASSIGN(auto row, row_or_empty<dispute_row>(rows, key));
    const bool was_open = !row.id.empty() && row.status == dispute::status::open;
    if (const auto* fact = std::get_if<dispute::opened>(&happened)) {
      row = {fact->id, fact->payment_id, fact->amount, fact->reason, dispute::status::open, fact->at};
      row.wallet = fact->wallet;
      rows.put(dispute_times_prefix(tenant) + common::newest_first(fact->at) + row.id, row.id);
    }
    const auto change = std::visit([](const auto& fact) { return dispute::as_revision(fact); }, happened);
    row.status = change.status;
    row.amount = change.amount;
    row.inquiry = change.inquiry;
    row.fee = change.fee;
    row.lost_minor = change.lost_minor;
    rows.put(key, encode(row));

    const auto of_payment = tally_key(tenant, name_of_payment(!row.wallet.empty(), row.payment_id));
    BV_ASSIGN(auto tally, row_or_empty<dispute_list::tally>(rows, of_payment));
    if (was_open) --tally.open;
    if (row.status == dispute::status::open) ++tally.open;
    tally.changed_at = std::max(tally.changed_at, change.at);
    rows.put(of_payment, encode(tally));
    return {};
  }
};

result<dispute_list::dispute_page> list_disputes(const dispute_list::list_disputes& query, const runtime::asking&,
                                                 std::string_view tenant, const runtime::projection_view& view) {
  dispute_list::dispute_page page;
  BV_ASSIGN(page.next_cursor,
            common::fill_page(view, {dispute_times_prefix(tenant)}, 'd', query.cursor, query.limit,
                              [&](const common::index_entry& entry) -> result<bool> {
                                BV_ASSIGN(auto row, row_or_empty<dispute_row>(view, dispute_key(tenant, entry.value)));
                                if (query.only_open && row.status != dispute::status::open) return false;
                                page.items.push_back(std::move(row));
                                return true;
                              }));
  return page;
}

}  // namespace

std::unique_ptr<runtime::projection> make_disputes() { return std::make_unique<disputes_projection>(); }

std::unique_ptr<runtime::query_handler> make_list_disputes(common::view_handle view) {
  return std::make_unique<common::query_of<dispute_list::list_disputes, dispute_list::dispute_page>>(std::move(view),
                                                                                                     list_disputes);
}

}  // namespace bv::providers
