// The read model of schedules:
//
//   s/<tenant>/<id>   the schedule's state, also after its removal
//   l/<tenant>/<id>   its row in the list
//   d/<id>            present while it is a declared schedule of the default tenant
#include <utility>

#include "base/schema/sagas/schedule_list.hpp"
#include "runtime/common/listing.hpp"
#include "runtime/common/query_of.hpp"
#include "runtime/common/rows.hpp"
#include "sagas/engine/schedules/decide.hpp"

namespace bv::sagas::schedule {
namespace {

using schedule_list::bv_schedule_page;
using schedule_list::bv_schedule_row;
using schedule_list::list_bv_schedules;

bv_schedule_row list_row_of(std::string_view id, const state& current) {
  return {.id = std::string(id),
          .rule = current.settings.rule,
          .zone = current.settings.zone,
          .saga = current.settings.saga,
          .declared = current.declared,
          .paused = current.paused,
          .next_at = next_due(current),
          .last = current.recent.empty() ? std::nullopt : std::optional(current.recent.front()),
          .counts = current.counts};
}

class list_projection final : public runtime::projection {
 public:
  std::string name() const override { return std::string(list_name); }
  std::uint32_t revision() const override { return 1; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override { return {{std::string(type_name)}}; }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    const auto tenant = logged.entity.tenant(), id = logged.entity.id();
    event happened;
    BV_TRY(decode(logged.payload, happened));
    BV_ASSIGN(auto current, common::row_or_empty<state>(rows, common::row_key('s', {tenant, id})));
    evolve(current, happened);
    rows.put(common::row_key('s', {tenant, id}), encode(current));
    if (current.removed)
      rows.remove(common::row_key('l', {tenant, id}));
    else
      rows.put(common::row_key('l', {tenant, id}), encode(list_row_of(id, current)));
    if (current.declared && std::holds_alternative<removed>(happened)) rows.remove(common::row_key('d', {id}));
    if (current.declared && std::holds_alternative<configured>(happened))
      rows.put(common::row_key('d', {id}), bytes(id));
    return {};
  }
};

result<bv_schedule_page> list_page(const list_bv_schedules& query, const runtime::asking&, std::string_view tenant,
                                   const runtime::projection_view& view) {
  bv_schedule_page page;
  const auto add_row = [&](const common::index_entry& found) -> result<bool> {
    BV_TRY(decode(found.value, page.items.emplace_back()));
    return true;
  };
  common::index_range range{common::row_key('l', {tenant, ""})};
  if (query.prefix && !query.prefix->empty()) {
    range.first = *query.prefix;
    range.last = common::after_all(*query.prefix);
  }
  BV_ASSIGN(page.next_cursor, common::fill_page(view, range, 's', query.cursor, query.limit, add_row));
  return page;
}

}  // namespace

std::unique_ptr<runtime::projection> make_list() { return std::make_unique<list_projection>(); }

std::unique_ptr<runtime::query_handler> make_list_query(std::shared_ptr<const runtime::projection_view> view) {
  return std::make_unique<common::query_of<list_bv_schedules, bv_schedule_page>>(std::move(view), list_page);
}

result<std::vector<std::string>> declared_ids(const runtime::projection_view& view) {
  std::vector<std::string> ids;
  const auto prefix = common::row_key('d', {""});
  BV_TRY(view.scan(prefix, common::after_all(prefix), false, [&](bytes_view, bytes_view id) {
    ids.emplace_back(id);
    return true;
  }));
  return ids;
}

}  // namespace bv::sagas::schedule
