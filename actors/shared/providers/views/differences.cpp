// The two books are compared when somebody asks: first each entry of the provider with its payment, then each captured
// payment with whether it has an entry. The statement was not read in one moment, so a payment counts only if it has been
// at rest since before the reading began.

#include "actors/shared/providers/contracts/differences.hpp"

#include <bitvelocity/toolkit/listing.hpp>

#include "actors/shared/providers/contracts/dispute_list.hpp"
#include "actors/shared/providers/contracts/failed_refunds.hpp"
#include "actors/shared/providers/contracts/movements.hpp"
#include "actors/shared/providers/providers.hpp"
#include "actors/shared/providers/views/keys.hpp"
#include "actors/shop/commerce/views/payment_rows.hpp"

namespace bv::providers {
namespace {

using commerce::payments_by_customer::payment_row;
using differences::kind;
using processor::entry;

/// Marks of the cursors: which of the books is being gone through.
constexpr char in_theirs = 't', in_ours = 'o', in_top_ups = 'u';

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

std::string payment_of_entry(const common::index_entry& stored) {
  entry theirs;
  return !stored.place.starts_with(top_up_prefix) && decode(stored.value, theirs) ? theirs.payment_id : "";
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

  [[nodiscard]] std::optional<entry> at_rest(const movements::top_up_row& top_up) const {
    using payments::intent::status;
    const auto key = tally_key(tenant, name_of_payment(true, top_up.id));
    const auto disputes = from.find<dispute_list::tally>(disputes_name, key).value_or(dispute_list::tally{});
    if (top_up.status == status::under_way || top_up.asked_at < run.since ||
        std::max(top_up.updated_at, disputes.changed_at) >= run.settled_by)
      return std::nullopt;
    entry ours{top_up.id, {}, top_up.amount.currency, 0, 0, 0, disputes.open > 0};
    for (const auto& withdrawal : top_up.withdrawals)
      if (!withdrawal.open) ours.given_back += withdrawal.minor;
    // A rejected top-up was captured only if the provider has also refunded it.
    ours.taken = top_up.status == status::paid ? top_up.amount.minor : std::min(ours.given_back, top_up.amount.minor);
    return ours;
  }

  struct our_side {
    bool is_known = false;
    std::optional<entry> expected;  ///< nothing if it is not compared
  };
  [[nodiscard]] result<our_side> find_ours(bool is_top_up, std::string_view id) const {
    if (is_top_up) {
      BV_ASSIGN(const auto top_up, row_or_empty<movements::top_up_row>(view, top_up_key(tenant, id)));
      return top_up.id.empty() ? our_side{} : our_side{true, at_rest(top_up)};
    }
    const auto payment = paid_by_card(id);
    if (!payment) return our_side{};
    BV_ASSIGN(auto expected, at_rest(*payment));
    return our_side{true, std::move(expected)};
  }

  bool tell(const std::vector<kind>& kinds, bool is_top_up, const std::optional<entry>& ours,
            const std::optional<entry>& theirs) {
    const auto before = page.items.size();
    for (const auto one : kinds)
      if (query.kind == kind::any || query.kind == one)
        page.items.push_back({one, (ours ? ours : theirs)->payment_id, ours, theirs, is_top_up});
    if (page.items.size() == before) return false;
    ++payments_told;
    return true;
  }

  result<bool> see_entry(const common::index_entry& stored) {
    entry theirs;
    BV_TRY(decode(stored.value, theirs));
    const bool is_top_up = stored.place.starts_with(top_up_prefix);
    BV_ASSIGN(const auto ours, find_ours(is_top_up, theirs.payment_id));
    if (!ours.is_known) return tell({kind::missing_here}, is_top_up, std::nullopt, theirs);
    return ours.expected && tell(kinds_of(*ours.expected, theirs), is_top_up, ours.expected, theirs);
  }

  result<bool> see_capture(bool is_top_up, std::string_view id) {
    BV_ASSIGN(const auto theirs,
              view.get(entries_prefix(tenant, query.reconciliation) + name_of_payment(is_top_up, id)));
    if (theirs) return false;
    BV_ASSIGN(const auto ours, find_ours(is_top_up, id));
    return ours.expected && tell({kind::missing_there}, is_top_up, ours.expected, std::nullopt);
  }
};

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
  const auto first = sortable_time(run.since), last = sortable_time(run.settled_by);
  if (!cursor || !(cursor->starts_with(in_ours) || cursor->starts_with(in_top_ups))) {
    BV_TRY(commerce::expect_payments(from, tenant, view, {entries_prefix(tenant, query.reconciliation)}, in_theirs,
                                     cursor, common::rows_per_request_max, payment_of_entry));
    BV_ASSIGN(page.next_cursor,
              common::fill_page(view, {entries_prefix(tenant, query.reconciliation)}, in_theirs, cursor, query.limit,
                                [&](const common::index_entry& one) { return books.see_entry(one); }));
    if (page.next_cursor) return page;
    cursor = common::to_cursor(in_ours, first);
  }
  const auto see_captures = [&](const bytes& prefix, char mark) {
    return common::fill_page(
        view, {prefix, first, last}, mark, cursor, query.limit - books.payments_told,
        [&](const common::index_entry& one) { return books.see_capture(mark == in_top_ups, one.value); });
  };
  if (cursor->starts_with(in_ours)) {
    BV_ASSIGN(page.next_cursor, see_captures(captures_prefix(tenant), in_ours));
    if (page.next_cursor || !run.has_top_ups) return page;
    cursor = common::to_cursor(in_top_ups, first);
  }
  BV_ASSIGN(page.next_cursor, see_captures(credited_top_ups_prefix(tenant), in_top_ups));
  return page;
}

}  // namespace

std::unique_ptr<runtime::query_handler> make_list_differences(common::view_handle view) {
  return std::make_unique<common::query_of<differences::list_differences, differences::difference_page>>(
      std::move(view), list_differences);
}

}  // namespace bv::providers
