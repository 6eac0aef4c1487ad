// A person's rights to see what is kept of him, and to have it erased.
#include <set>

#include "actors/domains/identity/contracts/login.hpp"
#include "protocols/access/callers/people.hpp"
#include "protocols/access/operators/operations.hpp"
#include "protocols/edge/door/owners.hpp"
#include "protocols/edge/door/sealed_node.hpp"
#include "protocols/edge/live/event_page.hpp"

namespace bv::access {
namespace {

constexpr std::size_t export_page_bytes = 1 << 20, export_events_at_once = 1000;

/// The entities that may be his: they have his id, or an event has it.
result<std::set<entity_key>> mentions_of(const subject& he, const edge::door& door, const admin::running& now) {
  std::vector<runtime::event_interest> owned;
  for (const auto* contract : door.contracts().all())
    if (contract->owned()) owned.push_back({contract->name()});
  auto& log = door.log().events;
  std::set<entity_key> found;
  for (std::uint16_t shard = 0; shard < log.shard_count(); ++shard)
    for (runtime::event_page page; !page.at_end;) {
      if (now.stop.stop_requested()) return failure(error_kind::unavailable, "cancelled", "the request was cancelled");
      BV_ASSIGN(page, log.read_kept(storage::shard_id{shard}, page.through, export_page_bytes, owned));
      for (const auto& one : page.events)
        if (one.entity.tenant() == he.tenant && (one.entity.id() == he.principal || one.principal == he.principal ||
                                                 one.payload.find(he.principal) != bytes::npos))
          found.insert(one.entity);
      now.progress({{"shard", shard}, {"entities", found.size()}});
    }
  return found;
}

result<json::array> events_of(const entity_key& entity, const edge::door& door) {
  json::array all;
  for (std::uint64_t after = 0;;) {
    BV_ASSIGN(const auto some, door.log().events.history(entity, after, export_events_at_once));
    if (some.empty()) return all;
    for (const auto& one : some) {
      BV_ASSIGN(const auto envelope, edge::envelope_of(door.log(), one, schema::instants::milliseconds));
      all.emplace_back(parse_object(envelope).value_or(json::object()));
    }
    after = some.back().version;
  }
}

}  // namespace

result<json::object> export_of(const subject& he, const edge::door& door, runtime::gateway& entities,
                               edge::personal_keys& keys, const admin::running& now) {
  BV_TRY(wait_for<result<void>>([&](auto done) { entities.when_current({}, done); }));
  BV_ASSIGN(const auto mentioned, mentions_of(he, door, now));
  json::array his;
  for (const auto& entity : mentioned) {
    BV_ASSIGN(const auto seen, records(entities).look(entity));
    BV_ASSIGN(const bool is_his, wait_for<result<bool>>([&](auto answer) {
                edge::belongs_to(entities, door.contracts(), entity, seen.state, he.principal, answer);
              }));
    if (!is_his) continue;
    const auto& type = door.contracts().find(entity.type())->state();
    BV_ASSIGN(const auto plain, edge::opened(type, seen.state, keys));
    BV_ASSIGN(const auto state, schema::to_json(type, plain, schema::instants::milliseconds));
    BV_ASSIGN(auto events, events_of(entity, door));
    his.push_back(json::object{{"entity", entity.type_and_id()},
                               {"state", parse_object(state).value_or(json::object())},
                               {"events", std::move(events)}});
    now.progress({{"exported", his.size()}});
  }
  return json::object{{"tenant", he.tenant}, {"principal", he.principal}, {"entities", std::move(his)}};
}

result<void> erase(const environment& around, const subject& he) {
  BV_ASSIGN(const auto known, around.kept.look<person::contract>(he.tenant, he.principal));
  // The key first: whatever fails after that, nothing of him can be read, and he can't log in.
  BV_TRY(around.kept.tell<identity::issuer::contract>(entity_key::default_tenant, issuer_entity().id(),
                                                      identity::issuer::destroy_key{he.tenant, he.principal},
                                                      by_operator));
  BV_TRY(around.keys.erase(he.tenant, he.principal));
  BV_TRY(around.kept.tell<person::contract>(he.tenant, he.principal, person::erase{}, by_operator));
  if (!known.email.empty())
    BV_TRY(around.kept.tell<identity::login::contract>(he.tenant, login_id(around, he.tenant, known.email),
                                                       identity::login::release{he.principal}, by_operator));
  return {};
}

}  // namespace bv::access
