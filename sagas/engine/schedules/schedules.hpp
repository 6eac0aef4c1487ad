// What a node needs to host schedules. This folder knows sagas only by their contract; `environment` supplies the rest.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/entities/aggregate.hpp"
#include "runtime/log/projection.hpp"
#include "runtime/metrics.hpp"
#include "runtime/note.hpp"
#include "runtime/query.hpp"
#include "runtime/startup_task.hpp"
#include "sagas/engine/schedules/declaration.hpp"

namespace bv::sagas::schedule {

inline constexpr std::string_view type_name = "bv_schedule";
inline constexpr std::string_view list_name = "bv_schedules";

/// An input, encoded for one version of a saga.
struct run_input {
  std::uint32_t version = 0;
  bytes encoded;
};

/// Errors: `saga_definition_unknown`, or what is wrong with the input.
using input_encoder = std::function<result<run_input>(std::string_view saga, std::string_view json)>;

/// What the schedules of a node share. Threads: any.
struct environment {
  input_encoder encode_input;
  runtime::note_handler notes;
  std::vector<declaration> declared;
  std::atomic<bool> installed = false;                ///< the stored schedules have been matched to `declared`
  runtime::counter started, skipped, missed, failed;  ///< times, since the node started
};

/// Errors: `schedule_name_invalid`, a limit of the contract, and the rejections of `set`. The context is the field.
result<void> check_declaration(const declaration& declared, const input_encoder& encode_input);

/// The aggregate type `bv_schedule`.
std::unique_ptr<runtime::aggregate_type> make_type(std::shared_ptr<environment> shared);

/// Installs, updates and removes schedules of the default tenant to match `shared->declared`. It writes nothing if
/// they match.
runtime::startup_task make_installer(std::shared_ptr<environment> shared);

/// The read model `bv_schedules`, and its query GET /api/bv/schedules.
std::unique_ptr<runtime::projection> make_list();
std::unique_ptr<runtime::query_handler> make_list_query(std::shared_ptr<const runtime::projection_view> view);
/// The IDs of the declared schedules in that read model.
result<std::vector<std::string>> declared_ids(const runtime::projection_view& view);

}  // namespace bv::sagas::schedule
