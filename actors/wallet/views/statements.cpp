// What moved on each account, the newest first, and the sums of each day:
//   l/<tenant>/<account>/<newest version first><last entry first>   the line
//   d/<tenant>/<account>/<newest first>                             the sums of a quarter of an hour
//   a/<tenant>/<account>                                            the account's row, for who may read it
// Every time zone's days begin with a quarter of an hour, so the shop can change its zone without a rebuild.

#include <bitvelocity/toolkit/calendar.hpp>
#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <chrono>

#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/payments.hpp"
#include "actors/wallet/views/accounts.hpp"
#include "actors/wallet/views/time_zone.hpp"

namespace bv::payments {
namespace {

using statement::day_row;
using statement::line;

bytes rows_of(char table, std::string_view tenant, std::string_view account) {
  bytes key(1, table);
  key.append("/").append(tenant).append("/").append(account).append("/");
  return key;
}

timestamp quarter_hour_of(timestamp at) {
  constexpr auto quarter = duration(std::chrono::minutes{15}).count();
  return {at.ns - at.ns % quarter};
}

/// Lines of one event, entered under it.
class entries {
 public:
  entries(const runtime::logged_event& of, runtime::projection_rows& rows) : of_(of), rows_(rows) {}

  result<void> add(std::size_t place, const line& one) {
    rows_.put(rows_of('l', of_.entity.tenant(), of_.entity.id()) + common::ascending(~of_.version) +
                  common::ascending(~std::uint64_t{place}),
              encode(one));
    const auto began = quarter_hour_of(one.at);
    auto key = rows_of('d', of_.entity.tenant(), of_.entity.id()) + common::newest_first(began);
    day_row day{.day = began};
    BV_ASSIGN(const auto stored, rows_.get(key));
    if (stored) BV_TRY(decode(*stored, day));
    (one.minor > 0 ? day.received : day.sent) += std::abs(one.minor);
    ++(one.minor > 0 ? day.received_count : day.sent_count);
    day.balance = one.balance;
    rows_.put(std::move(key), encode(day));
    return {};
  }

 private:
  const runtime::logged_event& of_;
  runtime::projection_rows& rows_;
};

class statements_projection final : public runtime::projection {
 public:
  std::string name() const override { return "statements"; }
  std::uint32_t revision() const override { return 2; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::optional<runtime::per_shard_rows> per_shard() const override {
    const auto owner_of = [](bytes_view key) { return runtime::owner_in_key(key, 2, "account"); };
    return runtime::per_shard_rows{.owner_of = owner_of, .is_checked = false};
  }
  std::vector<runtime::event_interest> interests() const override {
    return {runtime::interest_in<account::contract, account::opened, account::sent, account::received>()};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    account::event happened;
    BV_TRY(account::contract::decode(logged.payload, happened));
    entries to(logged, rows);
    if (const auto* fact = std::get_if<account::opened>(&happened))
      rows.put(account_key(logged.entity.tenant(), fact->id),
               encode(statement::account_row{fact->id, fact->owner, fact->kind, fact->currency}));
    if (const auto* fact = std::get_if<account::sent>(&happened))
      return to.add(0, {fact->transfer_id, fact->to, -fact->amount.minor, fact->balance, fact->memo, false, fact->at});
    if (const auto* fact = std::get_if<account::received>(&happened)) {
      auto balance = fact->balance;
      for (const auto& one : fact->entries) balance -= one.minor;
      for (std::size_t i = 0; i < fact->entries.size(); ++i) {
        const auto& one = fact->entries[i];
        BV_TRY(
            to.add(i, {one.transfer_id, one.from, one.minor, balance += one.minor, one.memo, one.returned, fact->at}));
      }
    }
    return {};
  }
};

/// The account, if the caller may read what moved on it.
result<statement::account_row> readable_account(const std::string& id, const runtime::asking& from,
                                                std::string_view tenant, const runtime::projection_view& view) {
  BV_ASSIGN(const auto stored, view.get(account_key(tenant, id)));
  if (!stored) return common::unknown("account_unknown", "there is no account " + id, "account");
  statement::account_row of;
  BV_TRY(decode(*stored, of));
  if (!from.principal.empty() && from.principal != owner_of(of) && !from.has_scope("wallet:read:any"))
    return failure(error_kind::forbidden, "not_owner", "account " + of.id + " belongs to another user");
  return of;
}

/// Refunds, fees and payouts have the id of what they belong to, and a `~`.
bool is_part_of(std::string_view transfer, std::string_view whole) {
  return transfer.starts_with(whole) && (transfer.size() == whole.size() || transfer[whole.size()] == '~');
}

bool wanted(const statement::statement& by, const line& one) {
  if (by.direction == (one.minor > 0 ? statement::direction::out : statement::direction::in)) return false;
  if (by.with && *by.with != one.with) return false;
  if (by.transfer && !is_part_of(one.transfer_id, *by.transfer)) return false;
  return one.at >= by.since && (by.until.ns == 0 || one.at < by.until);
}

result<statement::statement_page> answer_statement(const statement::statement& query, const runtime::asking& from,
                                                   std::string_view tenant, const runtime::projection_view& view) {
  BV_ASSIGN(const auto of, readable_account(query.account, from, tenant, view));
  statement::statement_page page{.currency = of.currency};
  const auto add_line = [&](const common::index_entry& entry) -> result<bool> {
    line next;
    BV_TRY(decode(entry.value, next));
    if (!wanted(query, next)) return false;
    page.items.push_back(std::move(next));
    return true;
  };
  BV_ASSIGN(page.next_cursor,
            common::fill_page(view, {rows_of('l', tenant, query.account)}, 'l', query.cursor, query.limit, add_line));
  return page;
}

/// The place of the cursor is that of the last quarter of an hour in the page.
result<statement::day_page> answer_daily_totals(const statement::daily_totals& query, const runtime::asking& from,
                                                std::string_view tenant, const runtime::projection_view& view) {
  BV_ASSIGN(const auto of, readable_account(query.account, from, tenant, view));
  const auto zone = from.known ? from.known->find(time_zone_view_name, time_zone_key(tenant)).value_or("") : "";
  statement::day_page page{.currency = of.currency, .time_zone = zone.empty() ? "UTC" : zone};
  const auto prefix = rows_of('d', tenant, query.account);
  auto first = prefix;
  if (query.cursor && !query.cursor->empty()) {
    BV_ASSIGN(const auto place, common::from_cursor('d', *query.cursor));
    first += place + '\0';
  }
  bytes last_place;
  result<void> decoded;
  BV_TRY(view.scan(first, common::after_all(prefix), false, [&](bytes_view key, bytes_view value) {
    day_row quarter;
    if (decoded = decode(value, quarter); !decoded) return false;
    if (page.items.empty() || quarter.day < page.items.back().day) {
      if (page.items.size() == query.limit) {
        page.next_cursor = common::to_cursor('d', last_place);
        return false;
      }
      const auto midnight = common::beginning_of(common::day_of(quarter.day, page.time_zone), page.time_zone);
      page.items.push_back({.day = midnight, .balance = quarter.balance});
    }
    auto& day = page.items.back();
    day.received += quarter.received;
    day.received_count += quarter.received_count;
    day.sent += quarter.sent;
    day.sent_count += quarter.sent_count;
    last_place = key.substr(prefix.size());
    return true;
  }));
  BV_TRY(decoded);
  return page;
}

}  // namespace

std::unique_ptr<runtime::projection> make_statements() { return std::make_unique<statements_projection>(); }

std::unique_ptr<runtime::query_handler> make_statement(view_handle statements) {
  return std::make_unique<common::query_of<statement::statement, statement::statement_page>>(std::move(statements),
                                                                                             answer_statement);
}
std::unique_ptr<runtime::query_handler> make_daily_totals(view_handle statements) {
  return std::make_unique<common::query_of<statement::daily_totals, statement::day_page>>(std::move(statements),
                                                                                          answer_daily_totals);
}

}  // namespace bv::payments
