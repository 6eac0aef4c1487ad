#include "protocols/edge/door/door.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/schema/nearest.hpp"
#include "base/schema/tombstone.hpp"
#include "protocols/edge/cluster_json.hpp"
#include "protocols/edge/door/inspection.hpp"
#include "protocols/edge/door/query_call.hpp"
#include "protocols/edge/door/read_gate.hpp"
#include "protocols/edge/live/log_merge.hpp"
#include "protocols/edge/live/pending_signal.hpp"
#include "protocols/edge/live/signal_exchange.hpp"
#include "protocols/edge/members/member_index.hpp"
#include "protocols/edge/read_models_json.hpp"
#include "protocols/edge/rights/open_views.hpp"
#include "protocols/edge/shares/reading_room.hpp"
#include "runtime/cluster/ephemeral_channel.hpp"
#include "runtime/mirror/pending_topic.hpp"
#include "runtime/partial/deferred_reads.hpp"
#include "runtime/read_models/control.hpp"
#include "runtime/shard_of.hpp"

namespace bv::edge {
namespace {

constexpr unsigned reading_threads = 2, remote_reading_threads = 4;
constexpr shared_limit streams_limit{"streams", "too_many_streams", "live streams ([http] streams_max)", 5000};

guard_options completed_for(const node_behind& node, guard_options how) {
  how.shard_count = node.events.shard_count();
  if (node.members) how.members = std::make_shared<member_index>(node.members, node.events, node.aggregates);
  how.signals = std::make_shared<signal_exchange>(contract_book(node.aggregates), node.ephemeral, how.now);
  return how;
}

std::shared_ptr<span_exchange> connect_spans(const node_behind& node) {
  if (!node.recent_spans || !node.ephemeral) return nullptr;
  auto exchange = std::make_shared<span_exchange>(node.name, *node.recent_spans, *node.ephemeral);
  exchange->connect();
  return exchange;
}

result<events_read> collect(const event_source& from, event_filter filter, runtime::log_cursor after, log_horizon until,
                            std::size_t count_max) {
  BV_TRY(runtime::move_to_current_epoch(from.events, after));
  const auto members = filter.track_membership();
  if (members) members->position = after;
  BV_TRY(refresh_membership(from.members, members.get(), until.seen));
  constexpr std::size_t page_size_bytes_max = 32 * 1024;  // of each shard
  // What one question may read before it answers with what it has found: a filter may hold back nearly everything.
  auto pages_left = std::max<std::size_t>(64, 4 * after.offsets.size());
  events_read found{.after = std::move(after)};
  log_merge merged(std::move(until), found.after, filter,
                   [&](storage::shard_id shard, storage::event_offset at) -> result<std::shared_ptr<shown_page>> {
                     if (can_skip(from.events, filter, shard)) return shown_page::skip(from, shard);
                     if (pages_left == 0) return nullptr;
                     --pages_left;
                     return shown_page::read(from, shard, at, page_size_bytes_max, filter.interests());
                   });
  for (; found.envelopes.size() < count_max; merged.pass()) {
    BV_ASSIGN(const auto next, merged.next());
    if (!next) break;
    BV_ASSIGN(const auto event, next->page->redacted(next->index, filter.reader()));
    found.envelopes.emplace_back(event.envelope);
  }
  found.at_end = std::ranges::equal(found.after.offsets, ends_of(from.events).offsets, std::ranges::greater_equal{});
  return found;
}

/// Applies the restrictions that concern single events and their fields.
event_filter restricted_for(const caller& who, const guard& entities, event_filter wanted) {
  for (const auto* contract : entities.contracts().all())
    if (!authorize_withheld(who, *contract)) wanted.withhold(*contract);
  wanted.set_visibility(entities.visibility_of(who));
  return wanted;
}

/// A filter that names no entity, cut down to what `who` may hear.
result<event_filter> what_he_may_hear(const guard& entities, const caller& who, const event_filter& wanted) {
  BV_TRY(entities.count(who, false));
  const auto named = wanted.interests();
  std::vector<const schema::aggregate_contract*> heard, as_member;
  std::vector<entity_key> own;
  std::optional<std::pair<element, error>> first_refusal;
  const auto own_only = [&](const schema::aggregate_contract& contract) {
    return wanted.wants_own_only() && (contract.owned() || contract.for_members());
  };
  for (const auto* contract : entities.contracts().all()) {
    if (!named.empty() && std::ranges::count(named, contract->name(), &runtime::event_interest::type) == 0) continue;
    const auto what = element::events_of(*contract);
    auto said = entities.allows(who, what, nullptr);
    if (said && own_only(*contract)) said = verdict::if_his_own;
    if (said == verdict::if_his_own && !contract->owned_by_id() && !contract->for_members())
      said = failure(not_yours(who, what.scope, "specify an entity: the stream of every " + contract->name()));
    if (said) heard.push_back(contract);
    if (said == verdict::if_his_own && contract->for_members())
      as_member.push_back(contract);
    else if (said == verdict::if_his_own)
      own.push_back(entity_key::trusted(who.tenant(), contract->name(), who.principal()));
    if (!said && !first_refusal) first_refusal.emplace(what, said.error());
  }
  if (first_refusal && (!named.empty() || heard.empty())) {
    entities.audit(who, first_refusal->first, nullptr, &first_refusal->second);
    return failure(first_refusal->second);
  }
  for (const auto* contract : heard)
    if (!own_only(*contract) || who.acts_for_another())
      entities.audit(who, element::events_of(*contract), nullptr, nullptr);
  // The log may have events of types that the node no longer knows: no scope but that of all is for them.
  const bool all = who.reach_of("*") == reach::any && !first_refusal && !wanted.wants_own_only();
  if (heard.empty() && !all) return failure(unknown_type(named.empty() ? "" : named.front().type));
  auto cut = all ? wanted : wanted.only(heard, std::move(own));
  if (!as_member.empty()) cut.restrict_to({who.tenant(), who.principal(), std::move(as_member)});
  if (!who.is().all_tenants) cut.keep_to(who.tenant());
  return restricted_for(who, entities, std::move(cut));
}

}  // namespace

struct door::parts {
  parts(node_behind of, const door_options& how)
      : node(std::move(of)),
        guarded(completed_for(node, how.guarded)),
        entities(node.entities, node.aggregates, guarded),
        keys(how.guarded.with.keys),
        now(how.guarded.now),
        source{node.entities, node.events,           entities.contracts(), node.name,
               node.cluster,  guarded.members.get(), node.is_blocked,      node.redactor_with(keys)},
        room(std::make_shared<reading_room>(reading_threads, how.readings_waiting_max, how.guarded.each,
                                            how.on_exception)),
        remote_room(node.replicas ? std::make_shared<reading_room>(remote_reading_threads, how.readings_waiting_max,
                                                                   how.guarded.each, how.on_exception)
                                  : room),
        streams(std::make_shared<bulkhead>(streams_limit, default_streams_max, how.guarded.each,
                                           how.guarded.each.streams_per_caller_max)),
        live(source, how.heartbeat) {
    for (const auto& one : node.queries) queries.push_back(&one->contract());
    if (node.inside)
      inspected.emplace(inspection::environment{*node.inside, entities, source, keys, how.guarded.each,
                                                connect_spans(node), how.on_exception});
  }

  const node_behind node;
  std::vector<const schema::query_contract*> queries;
  const guard_options guarded;
  const guard entities;
  const std::shared_ptr<personal_keys> keys;
  const time_source now;
  const event_source source;
  const std::shared_ptr<reading_room> room;
  const std::shared_ptr<reading_room> remote_room;  ///< reads that wait for other nodes must not delay queries
  const std::shared_ptr<bulkhead> streams;
  const query_call::environment for_queries{entities, source, *guarded.signals, *room, keys, now};
  hub live;
  std::optional<inspection> inspected;
  std::shared_ptr<const void> pending_subscription;

  void announce_pending(bytes_view message) {
    const auto open = [this](const schema::struct_type& root, bytes_view event) {
      bytes shown(event);  // all subscribers get the same signal, so it has no restricted field
      return source.redaction.redact(root, shown, {}, {}).map([&] { return shown; });
    };
    if (auto signal = pending_signal(entities.contracts(), message, open)) live.pass_on(*std::move(signal));
  }

  [[nodiscard]] reading_room& room_for(const entity_key& entity) const {
    return node.events.holds(runtime::shard_of(entity, node.events.shard_count())) ? *room : *remote_room;
  }

  [[nodiscard]] reading_room::preparation as_level_as(runtime::consistency wanted) const {
    return [&behind = node.entities, wanted](handler<void> then) {
      wanted == runtime::consistency::stale ? then({}) : behind.when_current({}, std::move(then));
    };
  }

  /// As as_level_as(), but fails for a deleted entity.
  [[nodiscard]] reading_room::preparation unless_deleted(const entity_key& entity, runtime::consistency wanted) const {
    return [&behind = node.entities, entity, wanted, catch_up = as_level_as(wanted)](const handler<void>& then) {
      behind.view({.entity = entity, .wanted = wanted}, [=](const result<runtime::entity_view>& seen) {
        if (seen && seen->deleted) return then(failure(no_such_entity(entity)));
        // The history of an entity that cannot be loaded stays readable, so that its fault can be found.
        if (!seen && seen.error().kind != error_kind::internal) return then(failure(seen.error()));
        catch_up(then);
      });
    };
  }
};

door::door(node_behind node, door_options how) : parts_(std::make_shared<parts>(std::move(node), how)) {
  parts_->guarded.signals->connect([weak = std::weak_ptr(parts_)](ephemeral_message message) {
    if (const auto p = weak.lock()) p->live.pass_on(std::move(message));
  });
  if (!parts_->node.ephemeral) return;
  const auto on_pending = [weak = std::weak_ptr(parts_)](std::string_view /*topic*/, bytes_view message) {
    if (const auto p = weak.lock()) p->announce_pending(message);
  };
  parts_->pending_subscription =
      parts_->node.ephemeral->subscribe(runtime::pending_topic, on_pending).value_or(nullptr);
}
door::~door() { stop(); }

const std::string& door::node_name() const { return parts_->node.name; }
const std::vector<const schema::query_contract*>& door::queries() const { return parts_->queries; }
const guard& door::entities() const { return parts_->entities; }
const event_source& door::log() const { return parts_->source; }

result<const inspection*> door::inspect() const {
  if (parts_->inspected) return &*parts_->inspected;
  return failure(error_kind::not_found, "not_inspectable", "this backend does not support inspection");
}

result<const schema::query_contract*> door::find_query(std::string_view name) const {
  std::vector<std::string_view> known;
  for (const auto* one : queries()) {
    if (one->name() == name) return one;
    known.push_back(one->name());
  }
  const auto near = schema::nearest_name(name, known);
  return failure(error_kind::not_found, "unknown_query",
                 "there is no query '" + std::string(name) + "'" +
                     (near.empty() ? "" : "; did you mean " + std::string(near) + "?"));
}

void door::query(const caller& who, const schema::query_contract& which, bytes parameters, runtime::consistency wanted,
                 handler<bytes> answer) {
  if (const auto said = entities().allow(who, element::query(which), parameters); !said)
    return answer(failure(said.error()));
  const auto number = static_cast<std::size_t>(std::ranges::find(queries(), &which) - queries().begin());
  const auto gate = read_gate::of_query(entities(), who, which, parameters);
  if (!gate) return answer(failure(gate.error()));
  const std::shared_ptr<const query_call::environment> around(parts_, &parts_->for_queries);
  std::make_shared<query_call>(around, who, *parts_->node.queries.at(number), std::move(parameters), wanted)
      ->start(*gate, std::move(answer));
}

void door::history(const caller& who, const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
                   runtime::consistency wanted, handler<std::vector<runtime::logged_event>> answer) {
  const auto* const contract = contracts().find(entity.type());
  if (!contract) return answer(failure(unknown_type(entity.type())));
  entities().allow(who, element::events_of(*contract), entity, [=, p = parts_](const result<void>& allowed) {
    if (!allowed) return answer(failure(allowed.error()));
    p->room_for(entity).read<std::vector<runtime::logged_event>>(
        who, contract->deletable() ? p->unless_deleted(entity, wanted) : p->as_level_as(wanted),
        [=]() -> result<std::vector<runtime::logged_event>> {
          BV_ASSIGN(auto events, authorize_withheld(who, *contract)
                                     ? p->source.events.history(entity, after_version, count_max)
                                     : open_history(p->source.events, *contract, entity, after_version, count_max));
          const auto reader = p->entities.visibility_of(who);
          for (auto& event : events) BV_TRY(p->source.redaction.redact(contract, event, reader));
          return events;
        },
        read_gate(p->entities, who, element::events_of(*contract), entity).before(answer));
  });
}

result<std::string> door::read_models(const caller& who) const {
  BV_TRY(entities().allow(who, element::cluster()));
  const auto* const control = parts_->node.read_models;
  return read_models_json(control ? control->list() : std::vector<runtime::projection_status>{});
}

void door::resume_read_model(const caller& who, std::string_view name, const runtime::event_position* skip,
                             handler<void> answer) const {
  if (auto allowed = entities().allow(who, element::read_model_resumption()); !allowed)
    return answer(std::move(allowed));
  if (!parts_->node.read_models)
    return answer(failure(error_kind::not_found, "unknown_view", "this node has no read models"));
  parts_->node.read_models->resume(name, skip ? std::optional(*skip) : std::nullopt,
                                   {.principal = who.principal(), .source = who.source()}, std::move(answer));
}

result<std::string> door::cluster(const caller& who) const {
  BV_TRY(entities().allow(who, element::cluster()));
  const auto& node = parts_->node;
  return cluster_json(node.cluster ? node.cluster() : runtime::cluster_status{}, node.events, node.name);
}

void door::clear(const caller& who, event_filter wanted, handler<clearance> answer) const {
  const auto holder = stream_claimant(who, parts_->guarded.each);
  if (!wanted.entity())
    return answer(what_he_may_hear(entities(), who, wanted).map([&](event_filter cut) {
      return clearance(std::move(cut), holder);
    }));
  const auto& entity = *wanted.entity();
  entities().allow_stream(
      who, element::events_of(*contracts().find(entity.type())), entity,
      [cut = restricted_for(who, entities(), wanted), principal = who.principal(), holder,
       answer = std::move(answer)](const result<std::optional<storage::event_offset>>& member_at) mutable {
        if (!member_at) return answer(failure(member_at.error()));
        if (*member_at) cut.restrict_to({*cut.entity(), principal, **member_at});
        answer(clearance(cut, holder));
      });
}

result<clearance> door::clear(const caller& who, std::span<const runtime::event_interest> wanted) const {
  BV_ASSIGN(auto cut, what_he_may_hear(entities(), who, event_filter::of(wanted, contracts())));
  return clearance(std::move(cut), stream_claimant(who, parts_->guarded.each));
}

void door::read(const caller& who, clearance of, runtime::log_cursor after, std::size_t count_max,
                handler<events_read> answer) {
  const auto& from = parts_->source;
  const auto& room = runtime::holds_all_shards(from.events) ? parts_->room : parts_->remote_room;
  room->read<events_read>(
      who, [&from](const handler<void>& then) { when_causes_are_here(from, [then] { then({}); }); },
      [p = parts_, of = std::move(of), after = std::move(after), settled = ends_of(from.events), count_max] {
        return collect(p->source, of.filter(), after, {settled, ends_of(p->source.events)}, count_max);
      },
      std::move(answer));
}

result<void> door::listen(const clearance& of, runtime::log_cursor after, const hub::listener_maker& make) {
  BV_ASSIGN(auto place, parts_->streams->hold(of.holder_));
  if (parts_->live.listen(of.filter(), std::move(after), std::move(place), make)) return {};
  return failure({error_kind::unavailable, "stopping", "the node is stopping", {}, streams_limit.retry_after_ms});
}

result<void> door::watch(const caller& who, const entity_key& entity, const hub::listener_maker& make) {
  BV_ASSIGN(auto filter, event_filter::parse({}, entity.type_and_id(), contracts(), entity.tenant()));
  return listen({std::move(filter), stream_claimant(who, parts_->guarded.each)}, ends_of(log().events), make);
}

void door::stored_history(const caller& who, const entity_key& entity, std::uint64_t after_version,
                          std::size_t count_max, handler<std::vector<runtime::logged_event>> answer) {
  parts_->room_for(entity).read<std::vector<runtime::logged_event>>(
      who, parts_->as_level_as(runtime::consistency::linearizable),
      [=, p = parts_] { return p->source.events.history(entity, after_version, count_max); }, std::move(answer));
}

result<lease> door::hold_stream(const caller& who) const {
  return parts_->streams->hold(stream_claimant(who, parts_->guarded.each));
}

claimant stream_claimant(const caller& who, const shares& each) {
  return who.is().shown == proof::name ? claimant{} : claimant::of(who, each);
}

void door::change_listeners_max(std::size_t listeners_max) { parts_->streams->resize(listeners_max); }

void door::pass_on(const caller& who, const entity_key& about, std::string notice, handler<void> answer) {
  const auto* const contract = contracts().find(about.type());
  if (!contract) return answer(failure(unknown_type(about.type())));
  entities().allow(who, element::notices_of(*contract), about,
                   [p = parts_, about, notice = std::move(notice), answer = std::move(answer)](result<void> allowed) {
                     if (allowed) allowed = p->guarded.signals->send_notice(about, notice);
                     answer(std::move(allowed));
                   });
}

result<runtime::log_cursor> door::cursor(std::string_view text, std::string_view where) const {
  auto& events = parts_->node.events;
  auto parsed = runtime::without_waiting([&] { return runtime::resume_cursor(events, text); });
  if (runtime::is_deferred(parsed)) parsed = runtime::parse_cursor(text, events.shard_count());
  if (!parsed) parsed.error().context = where;
  return parsed;
}

void door::stop() {
  parts_->live.stop();
  parts_->room->stop();
  parts_->remote_room->stop();
  if (parts_->inspected) parts_->inspected->stop();
}

bool exists(const schema::aggregate_contract& contract, const runtime::entity_view& seen) {
  return seen.version > 0 && !seen.deleted && !schema::is_gone(contract, seen.state);
}

}  // namespace bv::edge
