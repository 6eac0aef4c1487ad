#pragma once

#include <array>
#include <optional>
#include <string_view>

#include "sagas/engine/saga_settings.hpp"

namespace bv::sim::format {

/// [sagas], with the keys of a node's config. See format.hpp.
template <class Fields>
void describe(Fields& fields, sagas::saga_settings& settings) {
  enum class retry { brief, persistent };
  static constexpr std::array<std::string_view, 2> retry_names{"short", "persistent"};
  fields.number("payload_size_bytes_max", settings.payload_size_bytes_max, 0,
                sagas::configurable_payload_size_bytes_max);
  auto chosen = settings.workflow_retry ? retry::persistent : retry::brief;
  fields.choice("default_retry", chosen, retry_names);
  settings.workflow_retry = chosen == retry::persistent ? std::optional(sagas::default_undo_retry) : std::nullopt;
}

}  // namespace bv::sim::format
