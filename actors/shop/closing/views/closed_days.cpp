#include "actors/shop/closing/views/closed_days.hpp"

#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <chrono>

#include "actors/shop/closing/contracts/bv_closing.hpp"
#include "actors/shop/closing/rules/days.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/shop/commerce/views/sales.hpp"

namespace bv::closing {
namespace {

bytes job_key(std::string_view tenant) { return common::row_key('s', {tenant}); }
bytes days_prefix(std::string_view tenant) { return common::row_key('d', {tenant, ""}); }

result<void> enter_refund(const runtime::logged_event& logged, runtime::projection_rows& table) {
  commerce::payment::event evt;
  BV_TRY(commerce::payment::contract::decode(logged.payload, evt));
  const auto& refund = std::get<commerce::payment::refund_made>(evt);
  const std::string payment_id(logged.entity.id());
  const auto time = common::ascending(static_cast<std::uint64_t>(refund.at.ns));
  table.put(refunds_prefix(logged.entity.tenant()) + time + payment_id + "/" + refund.refund_id,
            encode(bv_closing::payment_refund{payment_id, refund.refund_id, refund.amount.minor}));
  return {};
}

result<void> enter_job_event(const runtime::logged_event& logged, runtime::projection_rows& table) {
  bv_day_end::event evt;
  BV_TRY(bv_day_end::contract::decode(logged.payload, evt));
  const auto tenant = logged.entity.tenant();
  if (const auto* day = std::get_if<bv_day_end::day_closed>(&evt))
    table.put(days_prefix(tenant) + day->closed.period.day, encode(day->closed));
  BV_ASSIGN(auto job, common::row_or_empty<bv_day_end::state>(table, job_key(tenant)));
  bv_day_end::evolve(job, evt);
  table.put(job_key(tenant), encode(job));
  return {};
}

class closed_days_projection final : public runtime::projection {
 public:
  std::string name() const override { return "bv_closing"; }
  std::uint32_t revision() const override { return 1; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override {
    return {runtime::interest_in<bv_day_end::contract>(),
            runtime::interest_in<commerce::payment::contract, commerce::payment::refund_made>()};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& table) const override {
    return logged.entity.type() == "payment" ? enter_refund(logged, table) : enter_job_event(logged, table);
  }
};

result<bv_closing::bv_closed_days> list_closed_days(const bv_closing::list_bv_closed_days& query,
                                                    const runtime::asking& from, std::string_view tenant,
                                                    const runtime::projection_view& table) {
  BV_ASSIGN(const auto days, commerce::period_of(query.from, query.until, from, tenant));
  const common::index_range dates{days_prefix(tenant), common::day_text(days.first), common::day_text(days.last) + "~",
                                  true};
  BV_ASSIGN(const auto entries, common::read_index(table, dates, std::nullopt, common::rows_per_request_max));
  bv_closing::bv_closed_days response;
  for (const auto& entry : entries) BV_TRY(decode(entry.value, response.items.emplace_back()));
  return response;
}

result<bv_closing::bv_open_day> get_open_day(const bv_closing::get_bv_open_day&, const runtime::asking& from,
                                             std::string_view tenant, const runtime::projection_view& table) {
  if (!from.accepts_stale) BV_TRY(require_current(table));
  BV_ASSIGN(auto job, common::row_or_empty<bv_day_end::state>(table, job_key(tenant)));
  bv_closing::bv_open_day response{.previous_day = job.last_closed ? job.last_closed->day : ""};
  if (!job.enabled) return response;
  BV_ASSIGN(const auto report, commerce::period_of(std::nullopt, std::nullopt, from, tenant));
  response.shop_name = report.shop_name;
  response.scheduled = job.schedule_zone == report.zone;
  response.period = bv_day_end::next_period(job, report.zone);
  while (mutated("missed-days-skipped") && response.period->ends + std::chrono::days{1} < from.now) {
    job.last_closed = response.period;
    response.period = bv_day_end::next_period(job, report.zone);
  }
  return response;
}

}  // namespace

result<void> require_current(const runtime::projection_view& view) {
  const auto status = view.status();
  BV_TRY(runtime::check_running(status));
  if (!status.rebuilding && status.failed.empty()) return {};
  return failure(error_kind::unavailable, "projection_not_ready",
                 "the read model '" + status.name + "' is being rebuilt or has stopped; retry later");
}

std::unique_ptr<runtime::projection> make_closed_days() { return std::make_unique<closed_days_projection>(); }

std::unique_ptr<runtime::query_handler> make_list_closed_days(common::view_handle view) {
  return std::make_unique<common::query_of<bv_closing::list_bv_closed_days, bv_closing::bv_closed_days>>(
      std::move(view), list_closed_days);
}

std::unique_ptr<runtime::query_handler> make_get_open_day(common::view_handle view) {
  return std::make_unique<common::query_of<bv_closing::get_bv_open_day, bv_closing::bv_open_day>>(std::move(view),
                                                                                                  get_open_day);
}

}  // namespace bv::closing
