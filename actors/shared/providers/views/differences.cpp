// The two books are compared when somebody asks: first each entry of the provider with its payment, then each captured
// payment with whether it has an entry. The statement was not read in one moment, so a payment counts only if it has been
// at rest since before the reading began.

#include "actors/shared/providers/contracts/differences.hpp"

#include <bitvelocity/toolkit/listing.hpp>

#include "actors/shared/providers/contracts/dispute_list.hpp"
#include "actors/shared/providers/contracts/failed_refunds.hpp"
#include "actors/shared/providers/providers.hpp"
#include "actors/shared/providers/views/keys.hpp"
#include "actors/shop/commerce/views/payment_rows.hpp"

namespace bv::providers {
namespace {

using commerce::payments_by_customer::payment_row;
using differences::kind;
using processor::entry;

/// Marks of the cursors: which of the two books is being gone through.
constexpr char in_theirs = 't', in_ours = 'o';

/// What the provider should say of it.
entry expected_of(const payment_row& payment, std::int64_t correction_minor, bool disputed) {
  using commerce::payment::status;
  const bool taken = payment.status == status::captured || payment.status == status::refunded;
  const bool may_hold = payment.status == status::requested || payment.status == status::authorized;
  return {payment.id,
          {},
          payment.amount.currency,
          may_hold ? payment.amount.minor : 0,
          taken ? payment.amount.minor : 0,
          payment.refunded_minor + correction_minor,
          disputed};
}

std::vector<kind> kinds_of(const entry& ours, const entry& theirs) {
  if (ours.currency != theirs.currency) return {kind::currency_differs};
  std::vector<kind> found;
  if (theirs.held > ours.held) found.push_back(kind::still_held);
  if (theirs.taken != ours.taken) found.push_back(kind::taken_differs);
  if (theirs.given_back != ours.given_back) found.push_back(kind::refunded_differs);
  if (theirs.disputed != ours.disputed) found.push_back(kind::dispute_differs);
  return found;
}

/// Each `see_` adds to the page, and tells whether it has.
struct comparison {
  const differences::list_differences& query;
  const runtime::asking& from;
  std::string_view tenant;
  const runtime::projection_view& view;
  differences::run run;
  differences::difference_page page = {};
  std::size_t payments_told = 0;

  [[nodiscard]] std::optional<payment_row> paid_by_card(std::string_view id) const {
    auto found = from.find<payment_row>(commerce::payments_view_name, commerce::payment_key(tenant, id));
    return found && found->provider == commerce::provider::card ? found : std::nullopt;
  }

  /// Nothing if it is too old for this run, or may have changed while the statement was read.
  [[nodiscard]] result<std::optional<entry>> at_rest(const payment_row& payment) const {
    const auto disputes =
        from.find<dispute_list::tally>(disputes_name, tally_key(tenant, payment.id)).value_or(dispute_list::tally{});
    BV_ASSIGN(const auto correction,
              row_or_empty<failed_refunds::correction>(view, correction_key(tenant, payment.id)));
    if (payment.requested_at < run.since ||
        std::max({payment.updated_at, disputes.changed_at, correction.changed_at}) >= run.settled_by)
      return std::nullopt;
    return expected_of(payment, correction.minor, disputes.open > 0);
  }

  bool tell(const std::vector<kind>& kinds, const std::optional<entry>& ours, const std::optional<entry>& theirs) {
    const auto before = page.items.size();
    for (const auto one : kinds)
      if (query.kind == kind::any || query.kind == one)
        page.items.push_back({one, (ours ? ours : theirs)->payment_id, ours, theirs});
    if (page.items.size() == before) return false;
    ++payments_told;
    return true;
  }

  result<bool> see_entry(bytes_view stored) {
    entry theirs;
    BV_TRY(decode(stored, theirs));
    const auto payment = paid_by_card(theirs.payment_id);
    if (!payment) return tell({kind::missing_here}, std::nullopt, theirs);
    BV_ASSIGN(const auto ours, at_rest(*payment));
    return ours && tell(kinds_of(*ours, theirs), ours, theirs);
  }

  result<bool> see_capture(std::string_view payment_id) {
    BV_ASSIGN(const auto theirs, view.get(entries_prefix(tenant, query.reconciliation).append(payment_id)));
    if (theirs) return false;
    const auto payment = paid_by_card(payment_id);
    if (!payment) return false;
    BV_ASSIGN(const auto ours, at_rest(*payment));
    return ours && tell({kind::missing_there}, ours, std::nullopt);
  }
};

bytes place_of(timestamp moment) {
  return common::ascending(static_cast<std::uint64_t>(std::max<std::int64_t>(moment.ns, 0)));
}

result<differences::difference_page> list_differences(const differences::list_differences& query,
                                                      const runtime::asking& from, std::string_view tenant,
                                                      const runtime::projection_view& view) {
  BV_ASSIGN(const auto run, row_or_empty<differences::run>(view, run_key(tenant, query.reconciliation)));
  if (run.status == reconciliation::status::unbegun)
    return differences::unknown("reconciliation_unknown", "there is no reconciliation " + query.reconciliation);
  comparison books{query, from, tenant, view, run};
  auto& page = books.page;
  page.status = run.status;
  if (run.status != reconciliation::status::done) return page;

  auto cursor = query.cursor;
  if (!cursor || !cursor->starts_with(in_ours)) {
    BV_ASSIGN(page.next_cursor,
              common::fill_page(view, {entries_prefix(tenant, query.reconciliation)}, in_theirs, cursor, query.limit,
                                [&](const common::index_entry& one) { return books.see_entry(one.value); }));
    if (page.next_cursor) return page;
    cursor = common::to_cursor(in_ours, place_of(run.since));
  }
  const common::index_range captures{captures_prefix(tenant), place_of(run.since), place_of(run.settled_by)};
  BV_ASSIGN(page.next_cursor,
            common::fill_page(view, captures, in_ours, cursor, query.limit - books.payments_told,
                              [&](const common::index_entry& one) { return books.see_capture(one.value); }));
  return page;
}

}  // namespace

std::unique_ptr<runtime::query_handler> make_list_differences(common::view_handle view) {
  return std::make_unique<common::query_of<differences::list_differences, differences::difference_page>>(
      std::move(view), list_differences);
}

}  // namespace bv::providers
