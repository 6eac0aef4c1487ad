#include "actors/devices/telemetry/contracts/batch.hpp"
#include "actors/devices/telemetry/contracts/partition.hpp"
#include "actors/devices/telemetry/contracts/settings.hpp"
#include "actors/devices/telemetry/rules/seal.hpp"
#include "actors/devices/telemetry/telemetry.hpp"
#include "actors/telemetry_aggregates.hpp"

namespace bv::telemetry {
namespace {

/// Beyond this size in a shard's log, batches are sealed and dropped before `keep_batches`.
constexpr std::uint64_t batches_per_shard_bytes_max = std::uint64_t{256} << 20;

/// Each rule covers one more kind of event than the one before. The events that name series are kept forever.
std::vector<runtime::retention_rule> retention_rules(const runtime::settings& rows) {
  const auto row = rows.find(settings_row);
  const auto chosen = settings_from(row == rows.end() ? std::nullopt : std::optional(row->second));
  std::vector<runtime::retention_rule> rules;
  runtime::retention_rule rule{.type = std::string(partition_type),
                               .way_back = chosen.way_back,
                               .before_state = partition::contract::encode(partition::command(partition::seal{}))};
  const auto add = [&](const partition::event& kind, const char* name, duration keep) {
    rule.ordinals.push_back(static_cast<std::uint16_t>(kind.index()));
    rule.name = name;
    rule.keep = keep;
    rules.push_back(rule);
  };
  add(partition::appended{}, "", chosen.keep_batches);
  add(partition::points_sealed{}, "points", chosen.keep_points + log_margin);
  add(partition::minutes_sealed{}, "minutes", chosen.keep_minutes + log_margin);
  add(partition::hours_sealed{}, "hours", chosen.keep_hours + log_margin);
  rules.front().size_bytes_max = batches_per_shard_bytes_max;
  return rules;
}

}  // namespace

bv::domain domain() {
  return bv::domain("bv_telemetry")
      .aggregate(aggregates())
      .view(make_series_store(), series_queries())
      .configured(
          {settings_table(),
           [](const config::values& all) -> result<runtime::settings> { return rows_of(all.of<store_settings>()); }})
      .retention(retention_rules);
}

}  // namespace bv::telemetry
