#include "runtime/inspection/stored_reads.hpp"

#include <algorithm>

#include "base/schema/contract.hpp"
#include "runtime/entities/deletion.hpp"
#include "runtime/entities/remote_type.hpp"
#include "storage/expiry.hpp"

namespace bv::runtime {
namespace {

/// False for an entity that cannot be loaded, so that an operator can still find and inspect it.
bool is_deleted_entity(const inspector::environment& env, storage::shard_id shard, const entity_key& entity) {
  const auto type = env.types.find(entity.type());
  if (type == env.types.end() || !type->second->contract().deletable()) return false;
  const auto found = recover_entity(env.store, shard, entity, *type->second, env.bounds);
  return found && found->deleted;
}

result<std::vector<std::uint64_t>> read_versions(const inspector::environment& env, storage::shard_id shard,
                                                 const std::vector<entity_key>& entities) {
  std::vector<std::uint64_t> versions;
  versions.reserve(entities.size());
  for (const auto& entity : entities) {
    BV_ASSIGN(const auto row, storage::find_unexpired(*env.store.derived, shard, entity));
    versions.push_back(row && !is_deleted_entity(env, shard, entity) ? row->version : 0);
  }
  return versions;
}

result<entity_copy> copy_entity(const inspector::environment& env, storage::shard_id shard, const entity_key& entity,
                                const std::string& command_id) {
  BV_ASSIGN(const auto* const type, inspected_type(env, entity));
  BV_ASSIGN(const auto found, recover_entity(env.store, shard, entity, *type, env.bounds));
  entity_copy copy{.past = {}, .deleted = found.deleted, .command = {}};
  if (const auto* const command = command_id.empty() ? nullptr : found.remembered.find(hash128(command_id)))
    copy.command = *command;
  if (dynamic_cast<const remote_type*>(type) && remote_type::behind(*found.state)) {
    BV_ASSIGN(copy.past, read_past(env.store, shard, entity, stored_revision(*type), found.version, found.version));
  } else if (found.version > 0) {
    copy.past = {found.version, type->encode(*found.state), {}};
  }
  return copy;
}

result<entity_past> read_change(const inspector::environment& env, storage::shard_id shard, const entity_key& entity,
                                std::uint64_t version) {
  BV_ASSIGN(const auto* const type, inspected_type(env, entity));
  if (is_deleted_entity(env, shard, entity)) return failure(entity_deleted(entity));
  const auto revision = stored_revision(*type);
  auto past = read_past(env.store, shard, entity, revision, version - std::min<std::uint64_t>(version, 1), version);
  if (past || past.error().code != "offset_dropped") return past;
  return read_past(env.store, shard, entity, revision, version, version);
}

}  // namespace

result<const aggregate_type*> inspected_type(const inspector::environment& env, const entity_key& entity) {
  if (const auto found = env.types.find(entity.type()); found != env.types.end()) return found->second.get();
  return failure(error_kind::not_found, "unknown_type",
                 "there is no aggregate type '" + std::string(entity.type()) + "' on this node", "type");
}

stored_reads::stored_reads(const inspector::environment& env, shard_calls* calls)
    : keys(env.log, calls, "inspect/keys",
           [env](storage::shard_id shard, const auto& request) {
             const auto& [tenant, type, after, count_max] = request;
             return env.store.derived->list(shard, tenant, type, after, count_max);
           }),
      versions(env.log, calls, "inspect/versions",
               [env](storage::shard_id shard, const auto& entities) { return read_versions(env, shard, entities); }),
      entity(env.log, calls, "inspect/entity",
             [env](storage::shard_id shard, const auto& request) {
               return copy_entity(env, shard, std::get<0>(request), std::get<1>(request));
             }),
      past(env.log, calls, "inspect/past",
           [env](storage::shard_id shard, const auto& request) {
             return read_change(env, shard, std::get<0>(request), std::get<1>(request));
           }),
      trace(env.log, calls, "inspect/trace", [env](storage::shard_id shard, const auto& request) {
        const auto& [id, near, events_max, read_bytes_max] = request;
        const auto show_all = [](const logged_event&) { return true; };
        return search_trace(*env.store.log, env.log, {id, near, show_all, events_max, read_bytes_max, {shard}});
      }) {}

}  // namespace bv::runtime
