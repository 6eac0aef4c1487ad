#include "runtime/partial/remote_views.hpp"

#include <utility>

#include "runtime/partial/event_coding.hpp"

namespace bv::runtime {
namespace {

constexpr std::string_view view_service = "entities/stale";

bytes encode_view(const entity_view& view) {
  const auto stale = view.stale.value_or(staleness{});
  bytes data;
  for (const auto number : {view.version, stale.batches_behind}) storage::put_varint(data, number);
  for (const bool flag : {stale.leader_known, view.deleted}) storage::put_varint(data, flag ? 1 : 0);
  return data + view.state;
}

result<entity_view> decode_view(const bytes& data) {
  storage::decoder in(data);
  entity_view view{.version = in.varint(), .state = {}};
  auto& stale = view.stale.emplace();
  stale.batches_behind = in.varint();
  stale.leader_known = in.varint() != 0;
  view.deleted = in.varint() != 0;
  view.state = in.rest;
  if (!in.ok) return failure(malformed_message());
  return view;
}

}  // namespace

void serve_stale_views(shard_calls& calls, gateway& entities) {
  calls.serve(std::string(view_service), [&entities](storage::shard_id, const bytes& request, const auto& done) {
    auto entity = entity_key::parse(request);
    if (!entity) return done(failure(entity.error()));
    entities.view({.entity = *std::move(entity), .wanted = consistency::stale},
                  [done](const result<entity_view>& view) { done(view.map(encode_view)); });
  });
}

void view_at_replica(shard_calls& calls, storage::shard_id shard, const entity_key& entity, view_handler done) {
  calls.call(shard, view_service, entity.text(),
             [done = std::move(done)](const result<bytes>& response) { done(response.and_then(decode_view)); });
}

}  // namespace bv::runtime
