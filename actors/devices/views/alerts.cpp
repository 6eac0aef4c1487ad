// Alerts, newest first. An empty device stands for all of the tenant's.
//
//   a/<tenant>/<alert>                  the row
//   h/<tenant>/<device>/<time><alert>   all alerts
//   o/<tenant>/<device>/<time><alert>   open alerts
//   n/<tenant>/<device>                 the number of open alerts

#include "actors/devices/views/alerts.hpp"

#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/projection.hpp>

#include "actors/devices/contracts/fleet.hpp"

namespace bv::devices {
namespace {

using fleet::bv_alert_row;

constexpr std::string_view alerts_name = "bv_alerts";

bytes alert_key(std::string_view tenant, std::string_view id) { return common::row_key('a', {tenant, id}); }
bytes open_count_key(std::string_view tenant, std::string_view device) {
  return common::row_key('n', {tenant, device});
}
bytes alert_index(bool open, std::string_view tenant, std::string_view device) {
  return common::row_key(open ? 'o' : 'h', {tenant, device, ""});
}

void update(bv_alert_row& row, const alert::raised& evt) {
  row = {evt.alert, evt.cause, alert::status::raised, evt.at, {}, "", {}, ""};
}
void update(bv_alert_row& row, const alert::acknowledged& evt) {
  if (row.status == alert::status::raised) row.status = alert::status::acknowledged;
  row.acknowledged_at = evt.at;
  row.acknowledged_by = evt.by;
}
void update(bv_alert_row& row, const alert::cleared& evt) {
  row.status = alert::status::cleared;
  row.cleared_at = evt.at;
  row.cleared_by = evt.by;
}

class alerts_projection final : public runtime::projection {
 public:
  std::string name() const override { return std::string(alerts_name); }
  std::uint32_t revision() const override { return 1; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override { return {runtime::interest_in<alert::contract>()}; }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    alert::event evt;
    BV_TRY(alert::contract::decode(logged.payload, evt));
    const auto tenant = logged.entity.tenant();
    const auto key = alert_key(tenant, logged.entity.id());
    BV_ASSIGN(auto row, common::row_or_empty<bv_alert_row>(rows, key));
    std::visit([&](const auto& alternative) { update(row, alternative); }, evt);
    rows.put(key, encode(row));
    if (std::holds_alternative<alert::acknowledged>(evt)) return {};
    const bool opens = std::holds_alternative<alert::raised>(evt);
    const auto place = common::newest_first(row.raised_at) + row.id;
    for (const auto& device : {row.cause.device, std::string()}) {
      rows.put(alert_index(false, tenant, device) + place, row.id);
      auto open_key = alert_index(true, tenant, device) + place;
      opens ? rows.put(std::move(open_key), row.id) : rows.remove(std::move(open_key));
      BV_TRY(common::change_row<fleet::counter>(rows, open_count_key(tenant, device),
                                                [&](auto& open) { open.value += opens ? 1 : -1; }));
    }
    return {};
  }
};

result<fleet::bv_alerts_page> list_alerts(const fleet::list_bv_alerts& query, const runtime::asking&,
                                          std::string_view tenant, const runtime::projection_view& view) {
  fleet::bv_alerts_page page{};
  const auto take = [&](const common::index_entry& entry) -> result<bool> {
    BV_ASSIGN(auto row, common::row_or_empty<bv_alert_row>(view, alert_key(tenant, entry.value)));
    page.items.push_back(std::move(row));
    return true;
  };
  const common::index_range range{alert_index(query.open, tenant, query.device.value_or(""))};
  BV_ASSIGN(page.next_cursor, common::fill_page(view, range, 'a', query.cursor, query.limit, take));
  return page;
}

}  // namespace

std::unique_ptr<runtime::projection> make_alerts() { return std::make_unique<alerts_projection>(); }

std::unique_ptr<runtime::query_handler> make_list_alerts(common::view_handle alerts) {
  return std::make_unique<common::query_of<fleet::list_bv_alerts, fleet::bv_alerts_page>>(std::move(alerts),
                                                                                          list_alerts);
}

std::uint64_t open_alerts(const runtime::asking& from, std::string_view tenant, std::string_view device) {
  const auto row = from.find<fleet::counter>(alerts_name, open_count_key(tenant, device));
  return row ? static_cast<std::uint64_t>(row->value) : 0;
}

}  // namespace bv::devices
