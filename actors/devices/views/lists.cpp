#include "actors/devices/views/lists.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <bitvelocity/toolkit/strings.hpp>

#include "actors/devices/contracts/fleet.hpp"
#include "actors/devices/views/alerts.hpp"
#include "actors/devices/views/registry.hpp"

namespace bv::devices {
namespace {

using runtime::asking;
using runtime::projection_view;

bool has_words(const fleet::bv_device_row& row, const std::vector<std::string>& words) {
  if (words.empty()) return true;
  const auto text = common::folded(row.id + " " + row.name + " " + join(row.tags, " "));
  return std::ranges::all_of(words, [&](const auto& word) { return text.find(word) != text.npos; });
}

result<fleet::bv_devices_page> list_devices(const fleet::list_bv_devices& query, const asking& from,
                                            std::string_view tenant, const projection_view& view) {
  fleet::bv_devices_page page{};
  const auto words = split(common::folded(query.q.value_or("")), ' ');
  const auto all = common::row_key(registry_table::devices, {tenant, ""});
  const auto take = [&](const common::index_entry& entry) -> result<bool> {
    BV_ASSIGN(auto row, common::row_at<fleet::bv_device_row>(view, all + entry.place));
    if (!row || !has_words(*row, words)) return false;
    row->open_alerts = static_cast<std::uint32_t>(open_alerts(from, tenant, row->id));
    if (query.alerting && row->open_alerts == 0) return false;
    page.items.push_back(*std::move(row));
    return true;
  };
  const auto group = query.group.value_or("");
  const common::index_range range{group.empty() ? all : common::row_key(registry_table::members, {tenant, group, ""})};
  BV_ASSIGN(page.next_cursor, common::fill_page(view, range, 'd', query.cursor, query.limit, take));
  BV_ASSIGN(const auto registered, read_counter(view, tenant, "devices"));
  page.devices = static_cast<std::uint64_t>(registered);
  page.open_alerts = open_alerts(from, tenant, "");
  return page;
}

/// A page of the table's rows.
template <class Page>
result<Page> page_of(char table, const auto& query, std::string_view tenant, const projection_view& view) {
  Page page{};
  const auto take = [&](const common::index_entry& entry) -> result<bool> {
    BV_TRY(decode(entry.value, page.items.emplace_back()));
    return true;
  };
  const common::index_range range{common::row_key(table, {tenant, ""})};
  BV_ASSIGN(page.next_cursor, common::fill_page(view, range, table, query.cursor, query.limit, take));
  return page;
}

result<fleet::bv_device_groups_page> list_groups(const fleet::list_bv_device_groups& query, const asking&,
                                                 std::string_view tenant, const projection_view& view) {
  BV_ASSIGN(auto page, page_of<fleet::bv_device_groups_page>(registry_table::groups, query, tenant, view));
  for (auto& row : page.items) {
    BV_ASSIGN(const auto members, read_counter(view, tenant, "group/" + row.id));
    row.devices = static_cast<std::uint64_t>(members);
  }
  return page;
}

result<fleet::bv_alert_rules_page> list_rules(const fleet::list_bv_alert_rules& query, const asking&,
                                              std::string_view tenant, const projection_view& view) {
  if (query.device.value_or("").empty())
    return page_of<fleet::bv_alert_rules_page>(registry_table::rules, query, tenant, view);
  const auto key = common::row_key(registry_table::devices, {tenant, *query.device});
  BV_ASSIGN(const auto row, common::row_or_empty<fleet::bv_device_row>(view, key));
  BV_ASSIGN(const auto plan, attached_to(view, tenant, *query.device, row.group));
  BV_ASSIGN(const auto after, query.cursor ? common::from_cursor(registry_table::rules, *query.cursor) : bytes());
  fleet::bv_alert_rules_page page{};
  std::ranges::copy_if(plan.rules, std::back_inserter(page.items), [&](const auto& rule) { return rule.id > after; });
  std::ranges::sort(page.items, {}, &monitor::planned_rule::id);
  if (page.items.size() <= query.limit) return page;
  page.items.resize(query.limit);
  page.next_cursor = common::to_cursor(registry_table::rules, page.items.back().id);
  return page;
}

result<fleet::bv_shelves_page> list_shelves(const fleet::list_bv_shelves& query, const asking&, std::string_view tenant,
                                            const projection_view& view) {
  return page_of<fleet::bv_shelves_page>(registry_table::shelves, query, tenant, view);
}

template <class Query, class Page>
std::unique_ptr<runtime::query_handler> handler_of(common::view_handle view,
                                                   result<Page> (*list)(const Query&, const asking&, std::string_view,
                                                                        const projection_view&)) {
  return std::make_unique<common::query_of<Query, Page>>(std::move(view), list);
}

}  // namespace

std::unique_ptr<runtime::query_handler> make_list_devices(common::view_handle registry) {
  return handler_of(std::move(registry), list_devices);
}
std::unique_ptr<runtime::query_handler> make_list_groups(common::view_handle registry) {
  return handler_of(std::move(registry), list_groups);
}
std::unique_ptr<runtime::query_handler> make_list_rules(common::view_handle registry) {
  return handler_of(std::move(registry), list_rules);
}
std::unique_ptr<runtime::query_handler> make_list_shelves(common::view_handle registry) {
  return handler_of(std::move(registry), list_shelves);
}

}  // namespace bv::devices
