#pragma once

#include <cstddef>
#include <string>

#include "protocols/command_line/manner.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::tools {

/// The arguments of all `bv schedules` commands; each reads its own.
struct schedule_options {
  std::string id, prefix, reason;
  std::string command_id;  ///< empty: a new one
  std::string rule, zone, saga, input, time_field;
  std::string overlap = "skip", missed = "latest";
  std::size_t catch_up_max = 100;
  std::string time;  ///< RFC 3339: of a trigger, or after which a preview begins; empty means now
  std::size_t count_max = 100, preview_count = 10;
};

result<void> run_schedules_list(rpc::node_client& node, const schedule_options& options, const client_manner& how);
/// Error `schedule_unknown`.
result<void> run_schedules_show(rpc::node_client& node, const schedule_options& options, const client_manner& how);
result<void> run_schedules_set(rpc::node_client& node, const schedule_options& options, const client_manner& how);
result<void> run_schedules_pause(rpc::node_client& node, const schedule_options& options, const client_manner& how);
result<void> run_schedules_resume(rpc::node_client& node, const schedule_options& options, const client_manner& how);
result<void> run_schedules_reset(rpc::node_client& node, const schedule_options& options, const client_manner& how);
result<void> run_schedules_delete(rpc::node_client& node, const schedule_options& options, const client_manner& how);
/// Prints the run's ID, or that it is queued. Error `schedule_run_not_started` if it is skipped or fails to start.
result<void> run_schedules_trigger(rpc::node_client& node, const schedule_options& options, const client_manner& how);

/// Prints the next times of a rule. Errors: `schedule_rule_invalid`, `schedule_zone_unknown`, `bad_timestamp`.
result<void> run_schedules_preview(const schedule_options& options, const client_manner& how);

}  // namespace bv::tools
