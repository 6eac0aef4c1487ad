// The endpoints that are not removed, and what was last tried for each. No secret gets here.
//
//   e/<tenant>/<id>            a row
//   s/<tenant>/<id>            the endpoint's state, without its personal fields
//   a/<tenant>/<id>/<number>   an attempt

#include "protocols/webhook/domain/views/endpoints.hpp"

#include "protocols/webhook/domain/contracts/attempt.hpp"
#include "protocols/webhook/domain/contracts/endpoints.hpp"
#include "runtime/common/listing.hpp"

namespace bv::webhooks {
namespace {

using endpoint::webhook_status;
using endpoints::webhook_row;

constexpr std::uint64_t attempts_kept_max = 1000;

bytes row_key(std::string_view tenant, std::string_view id) {
  return bytes("e/").append(tenant).append("/").append(id);
}
bytes state_key(std::string_view tenant, std::string_view id) {
  return bytes("s/").append(tenant).append("/").append(id);
}
bytes attempts_of(std::string_view tenant, std::string_view id) {
  return bytes("a/").append(tenant).append("/").append(id).append("/");
}
bytes attempt_key(const webhook_row& of, std::uint64_t number) {
  return attempts_of(of.tenant, of.id) + common::ascending(number);
}

void note(webhook_row& row, const endpoint::report& news, runtime::projection_rows& rows) {
  for (const auto& tried : news.attempts) {
    if (row.attempts_noted >= attempts_kept_max) rows.remove(attempt_key(row, row.attempts_noted - attempts_kept_max));
    rows.put(attempt_key(row, row.attempts_noted++), encode(tried));
  }
}

void forget(const webhook_row& row, runtime::projection_rows& rows) {
  for (std::uint64_t back = 1; back <= std::min(row.attempts_noted, attempts_kept_max); ++back)
    rows.remove(attempt_key(row, row.attempts_noted - back));
  rows.remove(row_key(row.tenant, row.id));
  rows.remove(state_key(row.tenant, row.id));
}

std::string problem_of(const endpoint::state& state) {
  const auto& reason = state.status == webhook_status::disabled ? state.disabled_for : state.paused_for;
  return reason.empty() && state.failing_since != timestamp{} ? "failing" : reason;
}

void copy_to_row(const endpoint::state& state, webhook_row& row) {
  row.url = state.url;
  row.events = state.events;
  row.description = state.description;
  row.maker = state.maker;
  row.status = state.status;
  row.delivered = state.delivered;
  row.failed = state.failed;
  row.retrying = static_cast<std::uint32_t>(state.live.retries.size());
  row.problem = problem_of(state);
  row.failing_since = state.failing_since;
  row.dead_letters = static_cast<std::uint32_t>(state.missed.size());
  row.replaying = state.replay.has_value();
  row.hears = state.hears;
  row.live = state.live;
}

class endpoints_projection final : public runtime::projection {
 public:
  std::string name() const override { return "webhooks"; }
  std::uint32_t revision() const override { return 2; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override { return {{"bv_webhook"}}; }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    endpoint::event happened;
    BV_TRY(endpoint::contract::decode(logged.payload, happened));
    webhook_row row{.id = std::string(logged.entity.id()), .tenant = std::string(logged.entity.tenant())};
    const auto key = row_key(row.tenant, row.id);
    BV_ASSIGN(const auto stored, rows.get(key));
    if (stored) BV_TRY(decode(*stored, row));
    if (std::holds_alternative<endpoint::removed>(happened)) {
      forget(row, rows);
      return {};
    }
    if (const auto* const progressed = std::get_if<endpoint::progressed>(&happened))
      note(row, progressed->report, rows);
    endpoint::state state;
    BV_ASSIGN(const auto stored_state, rows.get(state_key(row.tenant, row.id)));
    if (stored_state) BV_TRY(endpoint::contract::decode(*stored_state, state));
    endpoint::evolve(state, happened);
    state.secret = state.former_secret = state.tell = "";
    copy_to_row(state, row);
    rows.put(state_key(row.tenant, row.id), endpoint::contract::encode(state));
    rows.put(key, encode(row));
    return {};
  }
};

result<endpoints::webhooks_page> list_webhooks(const endpoints::list_webhooks& query, const runtime::caller&,
                                               std::string_view tenant, const runtime::projection_view& view) {
  endpoints::webhooks_page page{.rebuilding = view.status().rebuilding};
  if (query.webhook) {
    BV_ASSIGN(const auto stored, view.get(row_key(tenant, *query.webhook)));
    if (stored) BV_TRY(decode(*stored, page.items.emplace_back()));
    return page;
  }
  const common::index_range all{tenant.empty() ? "e/" : row_key(tenant, "")};
  BV_ASSIGN(page.next_cursor,
            common::fill_page(view, all, 'e', query.cursor, query.limit, [&](const common::index_entry& entry) {
              return decode(entry.value, page.items.emplace_back()).map([] { return true; });
            }));
  return page;
}

result<endpoints::webhook_attempts_page> list_attempts(const endpoints::list_webhook_attempts& query,
                                                       const runtime::caller&, std::string_view tenant,
                                                       const runtime::projection_view& view) {
  BV_ASSIGN(const auto row, view.get(row_key(tenant, query.webhook)));
  if (!row) return endpoints::unknown("webhook_unknown", "there is no webhook endpoint " + query.webhook);
  endpoints::webhook_attempts_page page;
  const common::index_range all{.prefix = attempts_of(tenant, query.webhook), .descending = true};
  BV_ASSIGN(page.next_cursor, common::fill_page(view, all, 'a', query.cursor, query.limit,
                                                [&](const common::index_entry& entry) -> result<bool> {
                                                  endpoint::attempt tried;
                                                  BV_TRY(decode(entry.value, tried));
                                                  if (query.only_failed && succeeded(tried)) return false;
                                                  page.items.push_back(std::move(tried));
                                                  return true;
                                                }));
  return page;
}

}  // namespace

std::unique_ptr<runtime::projection> make_endpoints() { return std::make_unique<endpoints_projection>(); }

std::unique_ptr<runtime::query_handler> make_list_webhooks(common::view_handle view) {
  return std::make_unique<common::query_of<endpoints::list_webhooks, endpoints::webhooks_page>>(std::move(view),
                                                                                                list_webhooks);
}

std::unique_ptr<runtime::query_handler> make_list_attempts(common::view_handle view) {
  return std::make_unique<common::query_of<endpoints::list_webhook_attempts, endpoints::webhook_attempts_page>>(
      std::move(view), list_attempts);
}

}  // namespace bv::webhooks
