#pragma once

#include <span>
#include <string>

#include "protocols/edge/json_text.hpp"
#include "runtime/log/projection.hpp"

namespace bv::edge {

/// The schema `NodeReadModels` of the OpenAPI description.
inline std::string read_models_json(std::span<const runtime::projection_status> read_models) {
  json_text out;
  out.open('{').open('[', "items");
  for (const auto& status : read_models) {
    const auto* const running = status.rebuilding ? "rebuilding" : "running";
    out.open('{').text("name", status.name).text("state", status.failed.empty() ? running : "stopped");
    out.text("order", status.order == runtime::event_order::causal ? "causal" : "entity")
        .text("placement", status.per_shard ? "per-shard" : "global")
        .number("lag", status.events_behind);
    if (!status.failed.empty()) out.text("error", status.failed);
    if (const auto& event = status.stopped_at) {
      out.open('{', "event").text("entity", event->entity).number("version", event->version);
      out.number("shard", event->position.shard.value).number("offset", event->position.offset.value).close('}');
    }
    out.close('}');
  }
  return out.close(']').close('}').take();
}

}  // namespace bv::edge
