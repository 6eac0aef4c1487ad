#include "runtime/read_models/control.hpp"

#include <algorithm>

#include "runtime/read_models/resumptions.hpp"

namespace bv::runtime {
namespace {

result<void> check_resumable(const std::vector<projection_status>& read_models, const std::string& name,
                             const std::optional<event_position>& skip) {
  const auto found = std::ranges::find(read_models, name, &projection_status::name);
  if (found == read_models.end())
    return failure(error_kind::not_found, "unknown_view",
                   "there is no read model '" + name + "'; `bv admin read-models` lists them");
  if (found->failed.empty() || (skip && (!found->stopped_at || found->stopped_at->position != *skip)))
    return failure(error_kind::conflict, "view_not_stopped",
                   "the read model '" + name + "' is not stopped" + (skip ? " at " + to_text(*skip) : "") +
                       " on this node; `bv admin read-models` shows its state" +
                       (found->per_shard ? ". It is per shard, so use a node that holds the event's shard" : ""));
  return {};
}

}  // namespace

void read_model_control::resume(std::string_view name, std::optional<event_position> skip, caller from,
                                std::function<void(result<void>)> done) const {
  if (auto resumable = check_resumable(list(), std::string(name), skip); !resumable) return done(std::move(resumable));
  const auto command = skip ? resumptions::command(resumptions::skip{skip->shard.value, skip->offset.value})
                            : resumptions::command(resumptions::retry{});
  entities_.ask(
      {.entity = resumptions::key(name), .command = resumptions::contract::encode(command), .from = std::move(from)},
      [done = std::move(done)](const result<receipt>& response) {
        if (!response && response.error().code == "unknown_type")
          return done(failure(error_kind::unavailable, "cluster_upgrading",
                              "a node of an earlier version cannot store this request; finish the upgrade and retry"));
        done(response.map([](const auto&) {}));
      });
}

}  // namespace bv::runtime
