// The connectors that are not removed. Only config files create them, so the list is short and has no pages.
//
//   c/<tenant>/<id>   the connector's state
#include "protocols/connector/domain/views/connector_list.hpp"

#include <algorithm>

#include "base/mutation.hpp"
#include "protocols/connector/domain/contracts/bv_connectors.hpp"
#include "protocols/connector/domain/contracts/positions.hpp"

namespace bv::connectors {
namespace {

constexpr std::size_t listed_connectors_max = 1000;
/// Long enough to notice a mistake in a config file, and to correct it without losing events.
constexpr duration undeclared_hold = std::chrono::days{7};

using stored_connectors = std::vector<std::pair<std::string, connector::state>>;

bytes connector_prefix(std::string_view tenant) { return bytes("c/").append(tenant).append("/"); }

result<stored_connectors> read_connectors(const runtime::projection_view& view, std::string_view tenant) {
  const auto prefix = connector_prefix(tenant);
  stored_connectors found;
  result<void> decoded;
  BV_TRY(view.scan(prefix, prefix + '\xff', false, [&](bytes_view key, bytes_view value) {
    auto& [id, state] = found.emplace_back();
    id = key.substr(prefix.size());
    decoded = connector::contract::decode(value, state);
    return decoded && found.size() < listed_connectors_max;
  }));
  BV_TRY(decoded);
  return found;
}

/// Before the first event that the connector may still send. Empty for the beginning of the log.
result<std::string> first_needed(const connector::state& state) {
  if (state.live.cursor.empty() || (state.replay && state.replayed.cursor.empty())) return std::string();
  BV_ASSIGN(auto cursor, runtime::parse_cursor(state.live.cursor));
  if (state.replay) {
    BV_ASSIGN(const auto replayed, runtime::parse_cursor(state.replayed.cursor, cursor.offsets.size()));
    std::ranges::transform(cursor.offsets, replayed.offsets, cursor.offsets.begin(), std::ranges::min);
  }
  for (const auto* const progress : {&state.live, &state.replayed})
    for (const auto& retry : progress->retries)
      connector::move_before(cursor, {storage::shard_id{retry.shard}, storage::event_offset{retry.offset}});
  for (const auto& letter : state.dead_letters) connector::move_before(cursor, connector::position_of(letter.id));
  return to_text(cursor);
}

class connector_list_projection final : public runtime::projection {
 public:
  std::string name() const override { return "bv_connectors"; }
  std::uint32_t revision() const override { return 1; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override { return {{"bv_connector"}}; }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    connector::event event;
    BV_TRY(connector::contract::decode(logged.payload, event));
    auto key = connector_prefix(logged.entity.tenant()).append(logged.entity.id());
    BV_ASSIGN(const auto stored, rows.get(key));
    connector::state state;
    if (stored) BV_TRY(connector::contract::decode(*stored, state));
    connector::evolve(state, event);
    state.removed ? rows.remove(std::move(key)) : rows.put(std::move(key), connector::contract::encode(state));
    return {};
  }

  bool holds_events() const override { return true; }

  result<std::vector<runtime::retention_hold>> holds(const runtime::projection_view& view,
                                                     timestamp now) const override {
    BV_ASSIGN(const auto all, read_connectors(view, entity_key::default_tenant));
    std::vector<runtime::retention_hold> found;
    for (const auto& [id, state] : all) {
      const bool expired = state.undeclared_at != timestamp{} && now >= state.undeclared_at + undeclared_hold;
      if (expired || state.declaration.subscriptions.empty() || mutated("connector-retention-does-not-wait")) continue;
      BV_ASSIGN(auto cursor, first_needed(state));
      // Whole types, of all tenants. The log does not say which events it has dropped, only their type, so the
      // connector could not tell unselected ones from a loss.
      auto types = connector::selection_of(state.declaration).interests;
      for (auto& type : types) type.ordinals.clear();
      found.push_back({{std::move(types)}, std::move(cursor)});
    }
    return found;
  }
};

bv_connectors::bv_connector_status connector_status(const connector::state& state) {
  using enum bv_connectors::bv_connector_status;
  if (state.undeclared_at != timestamp{}) return undeclared;
  if (state.paused) return paused;
  return state.problem ? failing : active;
}

std::uint32_t stopped_partition_count(const connector::state& state) {
  std::uint32_t count = 0;
  for (const auto& partition : state.partitions) count += partition.stop ? 1 : 0;
  return count;
}

result<bv_connectors::bv_connector_list> list_connectors(const bv_connectors::list_bv_connectors&,
                                                         const runtime::caller&, std::string_view tenant,
                                                         const runtime::projection_view& view) {
  BV_ASSIGN(const auto all, read_connectors(view, tenant));
  bv_connectors::bv_connector_list list;
  list.items.reserve(all.size());
  for (const auto& [id, state] : all)
    list.items.push_back(
        {.id = id,
         .direction = state.declaration.direction,
         .target = state.declaration.target,
         .events = state.declaration.events,
         .status = connector_status(state),
         .problem = state.problem,
         .delivered = state.delivered,
         .failed = state.failed,
         .retrying = static_cast<std::uint32_t>(state.live.retries.size() + state.replayed.retries.size()),
         .dead_letters = static_cast<std::uint32_t>(state.dead_letters.size()),
         .replaying = state.replay.has_value(),
         .cursor = state.live.cursor,
         .declaration = state.declaration,
         .stopped_partitions = stopped_partition_count(state)});
  return list;
}

}  // namespace

std::unique_ptr<runtime::projection> make_connector_list() { return std::make_unique<connector_list_projection>(); }

std::unique_ptr<runtime::query_handler> make_list_connectors(common::view_handle view) {
  return std::make_unique<common::query_of<bv_connectors::list_bv_connectors, bv_connectors::bv_connector_list>>(
      std::move(view), list_connectors);
}

}  // namespace bv::connectors
