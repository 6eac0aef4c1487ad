#include "protocols/mqtt/domain/views/row_models.hpp"

#include "base/mutation.hpp"
#include "protocols/mqtt/domain/rules/partitions.hpp"
#include "protocols/mqtt/domain/rules/stored_rows.hpp"

namespace bv::mqtt {
namespace {

/// Stores the number of a change, and returns whether the one before it is missing.
result<bool> follows_gap(runtime::projection_rows& rows, const bytes& key, std::uint64_t change) {
  BV_ASSIGN(const auto before, rows.get(key));
  rows.put(key, to_row(change));
  return row_from<std::uint64_t>(before) + 1 != change && !mutated("mqtt-rows-kept-after-gap");
}

/// The keys below a prefix that ends with a slash.
result<std::vector<bytes>> keys_below(const runtime::projection_rows& rows, const bytes& prefix) {
  auto end = prefix;
  ++end.back();
  std::vector<bytes> keys;
  BV_TRY(rows.scan(prefix, end, false, [&](bytes_view key, bytes_view) {
    keys.emplace_back(key);
    return true;
  }));
  return keys;
}

template <class Event>
class broker_model : public runtime::projection {
 public:
  std::uint32_t revision() const override { return 1; }
  std::vector<runtime::event_interest> interests() const override {
    return {{std::string(broker_type), {ordinal_of<Event>()}}};
  }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  bool tolerates_retention() const override { return true; }
  // Decisions compare the rows with the number of the last change, and the cache is not updated atomically.
  bool caches_rows() const override { return false; }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const final {
    broker::event event;
    BV_TRY(broker::decode(logged.payload, event));
    return apply_change(logged.entity, std::get<Event>(event), rows);
  }

 private:
  virtual result<void> apply_change(const entity_key& partition, const Event&, runtime::projection_rows&) const = 0;
};

class partition_rows final : public broker_model<broker::rows_changed> {
  std::string name() const override { return std::string(rows_model); }
  std::optional<runtime::per_shard_rows> per_shard() const override {
    return runtime::per_shard_rows{
        .owner_of = [](bytes_view key) { return runtime::owner_in_key(key, 1, broker_type); }};
  }

  result<void> apply_change(const entity_key& partition, const broker::rows_changed& event,
                            runtime::projection_rows& rows) const override {
    const auto prefix = row_key::prefix_of(partition), progress = bytes(prefix).append(row_key::progress);
    BV_ASSIGN(const bool has_gap, follows_gap(rows, progress, event.change));
    BV_ASSIGN(auto stale, has_gap ? keys_below(rows, prefix) : std::vector<bytes>());
    for (auto& key : stale)
      if (key != progress) rows.remove(std::move(key));
    const bool is_whole = for_each_change(event.rows, [&](bytes_view key, std::optional<bytes_view> value) {
      value ? rows.put(bytes(prefix).append(key), bytes(*value)) : rows.remove(bytes(prefix).append(key));
    });
    if (is_whole) return {};
    return failure(error_kind::internal, "bad_record", "the changed rows of an MQTT partition cannot be decoded");
  }
};

bytes route_key(std::string_view tenant, std::string_view filter) {
  return bytes("r").append(tenant).append("/").append(filter);
}
bytes shapes_key(std::string_view tenant) { return bytes("x").append(tenant); }

class tenant_routes final : public broker_model<broker::routes_changed> {
  std::string name() const override { return std::string(routes_model); }

  static result<void> change(runtime::projection_rows& rows, bytes key, std::uint64_t bit, bool is_set) {
    BV_ASSIGN(const auto stored, rows.get(key));
    const auto before = row_from<std::uint64_t>(stored), after = is_set ? before | bit : before & ~bit;
    if (after != before) after == 0 ? rows.remove(std::move(key)) : rows.put(std::move(key), to_row(after));
    return {};
  }

  result<void> apply_change(const entity_key& partition, const broker::routes_changed& event,
                            runtime::projection_rows& rows) const override {
    const auto tenant = partition.tenant();
    const auto bit = std::uint64_t{1} << partition_with_id(partition.id()).value_or(main_partition);
    BV_ASSIGN(const bool has_gap, follows_gap(rows, "#" + row_key::prefix_of(partition), event.change));
    BV_ASSIGN(auto stale, has_gap ? keys_below(rows, route_key(tenant, {})) : std::vector<bytes>());
    for (auto& key : stale) BV_TRY(change(rows, std::move(key), bit, false));
    BV_ASSIGN(const auto stored_shapes, rows.get(shapes_key(tenant)));
    filter_shapes shapes(stored_shapes.value_or(""));
    bool has_new_shape = false;
    for (const auto& route : event.routes) {
      std::string_view filter = route.filter;
      if (filter.starts_with(shape_route_prefix))
        filter.remove_prefix(shape_route_prefix.size());
      else
        BV_TRY(change(rows, route_key(tenant, filter), bit, !route.removed));
      if (!route.removed && shapes.add(filter)) has_new_shape = true;
    }
    if (has_new_shape) rows.put(shapes_key(tenant), shapes.encode());
    return {};
  }
};

}  // namespace

std::unique_ptr<runtime::projection> make_rows_model() { return std::make_unique<partition_rows>(); }
std::unique_ptr<runtime::projection> make_routes_model() { return std::make_unique<tenant_routes>(); }

result<route_finder> route_finder::open(const runtime::projection_view& routes, std::string_view tenant) {
  BV_ASSIGN(const auto shapes, routes.get(shapes_key(tenant)));
  return route_finder(routes, tenant, filter_shapes(shapes.value_or("")));
}

result<std::uint64_t> route_finder::partitions_for(std::string_view topic) {
  result<std::uint64_t> partitions = 0;
  shapes_.for_each_candidate(topic, [&](std::string_view filter) {
    auto found = cached_.find(filter);
    if (found == cached_.end()) {
      const auto stored = routes_->get(route_key(tenant_, filter));
      if (!stored) partitions = failure(stored.error());
      found = cached_.emplace(filter, row_from<std::uint64_t>(stored.value_or(std::nullopt))).first;
    }
    if (partitions) *partitions |= found->second;
  });
  return partitions;
}

}  // namespace bv::mqtt
