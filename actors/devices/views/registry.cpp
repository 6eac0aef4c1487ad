#include "actors/devices/views/registry.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/projection.hpp>

#include "actors/devices/contracts/device.hpp"
#include "actors/devices/contracts/fleet.hpp"
#include "actors/devices/contracts/group.hpp"

namespace bv::devices {
namespace {

using common::row_key;
using fleet::bv_device_group_row;
using fleet::bv_device_row;
namespace table = registry_table;

bytes counter_key(std::string_view tenant, std::string_view name) { return row_key(table::counters, {tenant, name}); }
bytes attached_key(std::string_view tenant, std::string_view device, std::string_view group) {
  return row_key(table::attached, {tenant, device, group});
}

/// Applies one event of the entity `id`.
struct registry_writer {
  std::string_view tenant;
  std::string id;
  runtime::projection_rows& rows;

  result<void> operator()(const device::registered& evt) const {
    rows.put(key_in(table::devices), encode(bv_device_row{id, evt.name, evt.group, evt.tags, false, evt.at, 0}));
    BV_TRY(set_member(evt.group, true));
    return count("devices", 1);
  }
  result<void> operator()(const device::described& evt) const {
    return change_device([&](bv_device_row& row) {
      row.name = evt.name;
      row.tags = evt.tags;
    });
  }
  result<void> operator()(const device::moved& evt) const {
    BV_TRY(leave_group());
    BV_TRY(set_member(evt.group, true));
    return change_device([&](bv_device_row& row) { row.group = evt.group; });
  }
  result<void> operator()(const device::disabled&) const {
    return change_device([](bv_device_row& row) { row.disabled = true; });
  }
  result<void> operator()(const device::enabled&) const {
    return change_device([](bv_device_row& row) { row.disabled = false; });
  }
  result<void> operator()(const device::removed&) const {
    BV_TRY(leave_group());
    rows.remove(key_in(table::devices));
    return count("devices", -1);
  }

  result<void> operator()(const group::created& evt) const {
    rows.put(key_in(table::groups), encode(bv_device_group_row{id, evt.name}));
    return {};
  }
  result<void> operator()(const group::renamed& evt) const {
    return change_group([&](bv_device_group_row& row) { row.name = evt.name; });
  }
  result<void> operator()(const group::key_set&) const {
    return change_group([](bv_device_group_row& row) { row.has_key = true; });
  }
  result<void> operator()(const group::key_revoked&) const {
    return change_group([](bv_device_group_row& row) { row.has_key = false; });
  }
  result<void> operator()(const group::authority_set& evt) const {
    return change_group([&](bv_device_group_row& row) { row.has_authority = !evt.certificates.empty(); });
  }
  result<void> operator()(const group::removed&) const {
    rows.remove(key_in(table::groups));
    return {};
  }

  result<void> operator()(const alert_rule::defined& evt) const {
    BV_TRY((*this)(alert_rule::removed{evt.previous}));
    const monitor::planned_rule rule{id, evt.definition};
    rows.put(key_in(table::rules), encode(rule));
    return change_plan(evt.definition.device, evt.definition.group, 1, [&](auto& plan) { plan.rules.put(rule); });
  }
  result<void> operator()(const alert_rule::removed& evt) const {
    if (evt.previous == alert_rule::target{}) return {};
    rows.remove(key_in(table::rules));
    return change_plan(evt.previous.device, evt.previous.group, -1, [&](auto& plan) { plan.rules.erase(id); });
  }

  result<void> operator()(const shelf::mapped& evt) const {
    BV_TRY((*this)(shelf::removed{evt.previous_device}));
    const monitor::planned_shelf made{id, evt.mapping};
    rows.put(key_in(table::shelves), encode(made));
    BV_TRY(count("sku/" + evt.mapping.sku, 1));
    // These never fall, because claims outlast the shelves.
    BV_TRY(count("sensed", 1));
    BV_TRY(count("sensed/" + evt.mapping.sku, 1));
    return change_plan(evt.mapping.device, "", 1, [&](auto& plan) { plan.shelves.put(made); });
  }
  result<void> operator()(const shelf::removed& evt) const {
    BV_ASSIGN(const auto before, common::row_at<monitor::planned_shelf>(rows, key_in(table::shelves)));
    if (!before) return {};
    rows.remove(key_in(table::shelves));
    BV_TRY(count("sku/" + before->mapping.sku, -1));
    return change_plan(evt.previous_device, "", -1, [&](auto& plan) { plan.shelves.erase(id); });
  }

  /// Tokens and twins are not among the interests.
  result<void> operator()(const auto&) const { return {}; }

  [[nodiscard]] bytes key_in(char name) const { return row_key(name, {tenant, id}); }

  [[nodiscard]] result<void> count(std::string_view name, std::int64_t change) const {
    return common::change_row<fleet::counter>(rows, counter_key(tenant, name), [&](auto& row) { row.value += change; });
  }
  [[nodiscard]] result<void> change_device(const std::function<void(bv_device_row&)>& change) const {
    return common::change_row<bv_device_row>(rows, key_in(table::devices), change);
  }
  [[nodiscard]] result<void> change_group(const std::function<void(bv_device_group_row&)>& change) const {
    return common::change_row<bv_device_group_row>(rows, key_in(table::groups), change);
  }
  [[nodiscard]] result<void> change_plan(std::string_view device, std::string_view group, int added,
                                         const std::function<void(monitor::plan&)>& change) const {
    BV_TRY(common::change_row<monitor::plan>(rows, attached_key(tenant, device, group), change));
    return count("attached", added);
  }
  [[nodiscard]] result<void> set_member(const std::string& group, bool is_member) const {
    if (group.empty()) return {};
    auto key = row_key(table::members, {tenant, group, id});
    is_member ? rows.put(std::move(key), "") : rows.remove(std::move(key));
    return count("group/" + group, is_member ? 1 : -1);
  }
  [[nodiscard]] result<void> leave_group() const {
    BV_ASSIGN(const auto row, common::row_or_empty<bv_device_row>(rows, key_in(table::devices)));
    return set_member(row.group, false);
  }
};

class registry_projection final : public runtime::projection {
 public:
  std::string name() const override { return std::string(registry_name); }
  std::uint32_t revision() const override { return 2; }
  std::vector<runtime::event_interest> interests() const override {
    using runtime::interest_in;
    return {interest_in<device::contract, device::registered, device::described, device::moved, device::disabled,
                        device::enabled, device::removed>(),
            interest_in<group::contract>(), interest_in<alert_rule::contract>(), interest_in<shelf::contract>()};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    // It follows the stamps, so that it stays above the monitors' generations if a later revision counts differently.
    BV_TRY(common::change_row<fleet::counter>(rows, counter_key(logged.entity.tenant(), "generation"), [&](auto& row) {
      row.value = std::max(row.value + 1, logged.stamp.ns);
    }));
    const auto type = logged.entity.type();
    if (type == device::contract::reflection().name()) return write<device::contract>(logged, rows);
    if (type == group::contract::reflection().name()) return write<group::contract>(logged, rows);
    if (type == shelf::contract::reflection().name()) return write<shelf::contract>(logged, rows);
    return write<alert_rule::contract>(logged, rows);
  }

 private:
  template <class Contract>
  static result<void> write(const runtime::logged_event& logged, runtime::projection_rows& rows) {
    typename Contract::event_type evt;
    BV_TRY(Contract::decode(logged.payload, evt));
    return std::visit(registry_writer{logged.entity.tenant(), std::string(logged.entity.id()), rows}, evt);
  }
};

std::int64_t find_counter(const runtime::context& ctx, std::string_view name) {
  return ctx.find<fleet::counter>(registry_name, counter_key(ctx.self.tenant(), name)).value_or(fleet::counter{}).value;
}

}  // namespace

std::unique_ptr<runtime::projection> make_registry() { return std::make_unique<registry_projection>(); }

bool has_device(const runtime::context& ctx, std::string_view device) {
  return ctx.known.find(registry_name, row_key(table::devices, {ctx.self.tenant(), device})).has_value();
}

bool has_group(const runtime::context& ctx, std::string_view group) {
  return ctx.known.find(registry_name, row_key(table::groups, {ctx.self.tenant(), group})).has_value();
}

std::int64_t group_size(const runtime::context& ctx, std::string_view group) {
  return find_counter(ctx, "group/" + std::string(group));
}

std::int64_t shelves_with(const runtime::context& ctx, std::string_view sku) {
  return find_counter(ctx, "sku/" + std::string(sku));
}

monitor::plan attached_to(const runtime::context& ctx, const alert_rule::target& target) {
  const auto key = attached_key(ctx.self.tenant(), target.device, target.group);
  return ctx.find<monitor::plan>(registry_name, key).value_or(monitor::plan{});
}

result<std::int64_t> read_counter(const runtime::projection_view& view, std::string_view tenant,
                                  std::string_view name) {
  BV_ASSIGN(const auto row, common::row_or_empty<fleet::counter>(view, counter_key(tenant, name)));
  return row.value;
}

result<monitor::plan> attached_to(const runtime::projection_view& view, std::string_view tenant,
                                  std::string_view device, std::string_view group) {
  BV_ASSIGN(auto plan, common::row_or_empty<monitor::plan>(view, attached_key(tenant, device, "")));
  if (group.empty()) return plan;
  BV_ASSIGN(const auto shared, common::row_or_empty<monitor::plan>(view, attached_key(tenant, "", group)));
  for (const auto& rule : shared.rules) plan.rules.put(rule);
  return plan;
}

result<monitor::plan> plan_for(const runtime::projection_view& view, std::string_view tenant, std::string_view device) {
  // Read first: the other rows may be newer than the generation, but never older.
  BV_ASSIGN(const auto generation, read_counter(view, tenant, "generation"));
  BV_ASSIGN(const auto row, common::row_at<bv_device_row>(view, row_key(table::devices, {tenant, device})));
  monitor::plan plan{};
  if (row && !row->disabled) {
    BV_ASSIGN(plan, attached_to(view, tenant, device, row->group));
  }
  plan.generation = generation;
  return plan;
}

result<std::vector<std::string>> members_of(const runtime::projection_view& view, std::string_view tenant,
                                            std::string_view group) {
  const auto prefix = row_key(table::members, {tenant, group, ""});
  std::vector<std::string> members;
  BV_TRY(view.scan(prefix, common::after_all(prefix), false, [&](bytes_view key, bytes_view) {
    members.emplace_back(key.substr(prefix.size()));
    return true;
  }));
  return members;
}

}  // namespace bv::devices
