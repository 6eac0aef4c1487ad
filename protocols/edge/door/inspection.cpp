#include "protocols/edge/door/inspection.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/schema/tombstone.hpp"
#include "base/schema/vocabulary.hpp"
#include "protocols/edge/door/read_gate.hpp"
#include "protocols/edge/door/sealed_node.hpp"
#include "protocols/edge/members/member_index.hpp"
#include "protocols/edge/receipts/own_ids.hpp"
#include "protocols/edge/shares/reading_room.hpp"
#include "protocols/edge/trial_json.hpp"
#include "runtime/partial/deferred_reads.hpp"

namespace bv::edge {
namespace {

constexpr unsigned inspecting_threads = 2;
constexpr std::size_t inspections_waiting_max = 256;
/// Of the states in one list; the rows after that have none.
constexpr std::size_t listed_states_bytes_max = std::size_t{1} << 20;
/// From the request on, so that queued requests do not each wait for a silent node.
constexpr std::chrono::seconds spans_timeout{2};

/// As many of the `count` events up to `version` as retention has left.
result<newest_events> kept_up_to(runtime::event_log& log, const entity_key& entity, std::uint64_t version,
                                 std::uint64_t count) {
  newest_events found;
  // Mostly all are there. Else `kept` are and `gone` are not, and what lies between is halved.
  for (std::uint64_t kept = 0, gone = count + 1, asked = count; asked > kept; asked = kept + (gone - kept) / 2) {
    auto events = log.history(entity, version - asked, asked);
    if (!events && events.error().code != "offset_dropped") return failure(events.error());
    if (events) found.events.assign(events->rbegin(), events->rend());
    (events ? kept : gone) = asked;
  }
  found.older_dropped = found.events.size() < count;
  return found;
}

/// The user is shown under the same condition as the sender of an event.
void restrict_spans(std::vector<gathered_span>& spans, const caller& who, const event_filter& filter,
                    const contract_book& contracts) {
  std::erase_if(spans, [&](const gathered_span& span) {
    if (filter.shows_all_in(span.tenant)) return false;
    const auto entity = entity_key::make(span.tenant, span.entity_type, span.entity_id);
    return !entity || !contracts.find(entity->type()) || !filter.shows_all_of(*entity);
  });
  for (auto& span : spans)
    if (const auto* const contract = contracts.find(span.entity_type);
        contract && !contract->owned() && who.reach_of(contract->events_scope()) != reach::any)
      span.user.clear();
}

}  // namespace

struct inspection::parts : environment, std::enable_shared_from_this<parts> {
  explicit parts(const environment& around)
      : environment(around),
        room(std::make_shared<reading_room>(inspecting_threads, inspections_waiting_max, each, on_exception,
                                            "inspections")) {}

  const std::shared_ptr<reading_room> room;

  template <class T>
  void read(const caller& who, std::function<result<T>()> make, door::handler<T> answer) const {
    room->read<T>(
        who, [this](door::handler<void> then) { source.entities.when_current({}, std::move(then)); }, std::move(make),
        std::move(answer));
  }

  /// Without a version, the state is a current or a possible one.
  result<void> redact_state(const schema::aggregate_contract& of, const entity_key& entity, bytes& state,
                            const visibility& reader, std::optional<std::uint64_t> version = {}) const {
    return source.redaction.redact(of.state(), state, {&of, entity.text(), version}, reader);
  }

  result<void> redact_events(const caller& who, std::vector<runtime::logged_event>& events) const {
    const auto reader = entities.visibility_of(who);
    for (auto& event : events)
      BV_TRY(source.redaction.redact(source.contracts.find(event.entity.type()), event, reader));
    return {};
  }

  [[nodiscard]] result<entities_listed> list(const caller& who, const list_question& asked) const;
  [[nodiscard]] result<runtime::trial> run(const schema::aggregate_contract& of,
                                           const runtime::command_request& request) const;
  [[nodiscard]] result<std::string> render(const caller& who, const schema::aggregate_contract& of,
                                           const entity_key& entity, trial_shown shown, schema::instants times) const;
  void show(const caller& who, const element& what, const runtime::command_request& request, runtime::trial outcome,
            door::handler<trial_shown> answer) const;
  /// Whether he may do `what` with the entity as it is, and as it would be.
  void may_throughout(const caller& who, const element& what, const entity_key& entity,
                      const std::shared_ptr<trial_shown>& of, std::function<void(bool)> then) const;
};

result<entities_listed> inspection::parts::list(const caller& who, const list_question& asked) const {
  const auto reader = entities.visibility_of(who);
  BV_ASSIGN(auto page, inside.list(who.tenant(), asked.of.name(), asked.prefix, asked.after, asked.count_max));
  entities_listed found{.rows = {}, .next_after = std::move(page.next_after)};
  for (auto& entity : page.entities) found.rows.push_back({std::move(entity)});
  std::size_t size_bytes = 0;
  for (auto& row : found.rows) {
    if (!asked.with_states || size_bytes > listed_states_bytes_max) break;
    auto seen = inside.state_of(row.entity.key);
    // A list is where one looks for the entity that is broken. A handler that is away would be waited for in each row.
    if (!seen && seen.error().kind != error_kind::internal) break;
    if (!seen) continue;
    size_bytes += seen->state.size();
    row.entity.version = seen->version;
    row.gone = schema::is_gone(asked.of, seen->state);
    BV_TRY(redact_state(asked.of, row.entity.key, seen->state, reader));
    if (!row.gone) row.state = std::move(seen->state);
  }
  return found;
}

result<runtime::trial> inspection::parts::run(const schema::aggregate_contract& of,
                                              const runtime::command_request& request) const {
  BV_ASSIGN(auto outcome, inside.try_out(request));
  outcome.events = as_told(std::move(outcome.events), request.command_id.starts_with(runtime::own_id_prefix));
  if (!keys) return outcome;
  // Policies read the decrypted states.
  BV_ASSIGN(outcome.before.state, opened(of.state(), outcome.before.state, *keys));
  BV_ASSIGN(outcome.after.state, opened(of.state(), outcome.after.state, *keys));
  return outcome;
}

result<std::string> inspection::parts::render(const caller& who, const schema::aggregate_contract& of,
                                              const entity_key& entity, trial_shown shown,
                                              schema::instants times) const {
  const auto reader = entities.visibility_of(who);
  const message_origin origin{&of, entity.text()};
  auto& [before, events, after] = shown.outcome;
  for (auto* const state : {&before.state, &after.state})
    BV_TRY(redactor().redact(of.state(), *state, origin, reader));  // without keys: run() has decrypted it
  if (events)
    for (auto& event : *events) BV_TRY(source.redaction.redact(of.event_root(), event.payload, origin, reader));
  return trial_json(of, shown, times);
}

void inspection::parts::may_throughout(const caller& who, const element& what, const entity_key& entity,
                                       const std::shared_ptr<trial_shown>& of, std::function<void(bool)> then) const {
  entities.judge(who, what, entity, {}, of->outcome.before, [=, self = shared_from_this()](const result<void>& now) {
    if (!now) return then(false);
    self->entities.judge(who, what, entity, {}, of->outcome.after,
                         [then](const result<void>& later) { then(later.has_value()); });
  });
}

/// The command is judged by the very state that it was tried on: whose the entity is may change between two looks.
void inspection::parts::show(const caller& who, const element& what, const runtime::command_request& request,
                             runtime::trial outcome, door::handler<trial_shown> answer) const {
  const auto shown = std::make_shared<trial_shown>(trial_shown{std::move(outcome)});
  const auto entity = request.entity;
  const auto self = shared_from_this();
  entities.judge(who, what, entity, request.command, shown->outcome.before, [=](const result<void>& allowed) {
    const error only_tried{error_kind::conflict, "only_tried", {}};
    self->entities.audit(who, what, &entity, allowed ? &only_tried : &allowed.error());
    if (!allowed) return answer(failure(allowed.error()));
    self->may_throughout(who, element::events_of(*what.of), entity, shown, [=](bool hears) {
      shown->shows_events = hears;
      self->may_throughout(who, element::state_of(*what.of), entity, shown, [=](bool sees) {
        shown->shows_states = sees;
        answer(*shown);
      });
    });
  });
}

inspection::inspection(const environment& around) : parts_(std::make_shared<parts>(around)) {}
inspection::~inspection() { stop(); }
void inspection::stop() { parts_->room->stop(); }

void inspection::list(const caller& who, list_question asked, door::handler<entities_listed> answer) const {
  const auto& entities = parts_->entities;
  const auto what = element::state_of(asked.of);
  if (const auto counted = entities.count(who, false); !counted) return answer(failure(counted.error()));
  auto said = entities.allows(who, what, nullptr);
  if (said && (*said != verdict::granted || who.reach_of(what.scope) != reach::any))
    said = failure(error_kind::forbidden, "scope_missing",
                   "listing every " + asked.of.name() + " requires the scope " + std::string(what.scope) +
                       schema::vocabulary::for_anybodys + ", which " + who.principal() + " does not have");
  if (const auto all = authorize_withheld(who, asked.of); said && !all) said = failure(all.error());
  entities.audit(who, what, nullptr, said ? nullptr : &said.error());
  if (!said) return answer(failure(said.error()));
  parts_->read<entities_listed>(
      who, [p = parts_, who, asked = std::move(asked)] { return p->list(who, asked); }, std::move(answer));
}

void inspection::newest(const caller& who, const entity_key& entity, std::optional<std::uint64_t> before,
                        std::size_t count_max, door::handler<newest_events> answer) const {
  const auto* const contract = parts_->source.contracts.find(entity.type());
  if (!contract) return answer(failure(unknown_type(entity.type())));
  if (const auto all = authorize_withheld(who, *contract); !all) return answer(failure(all.error()));
  const auto make = [=, p = parts_]() -> result<newest_events> {
    BV_ASSIGN(const auto version, p->inside.version_of(entity));
    if (version == 0) return failure(no_such_entity(entity));
    const auto first = before ? std::min(version, std::max<std::uint64_t>(*before, 1) - 1) : version;
    BV_ASSIGN(auto found, kept_up_to(p->source.events, entity, first, std::min<std::uint64_t>(count_max, first)));
    BV_TRY(p->redact_events(who, found.events));
    found.version = version;
    return found;
  };
  parts_->entities.allow(who, element::events_of(*contract), entity, [=, p = parts_](const result<void>& hears) {
    if (!hears) return answer(failure(hears.error()));
    p->read<newest_events>(who, make,
                           read_gate(p->entities, who, element::events_of(*contract), entity).before(answer));
  });
}

void inspection::state_at(const caller& who, const entity_key& entity, std::uint64_t version,
                          door::handler<runtime::state_change> answer) const {
  const auto* const contract = parts_->source.contracts.find(entity.type());
  if (!contract) return answer(failure(unknown_type(entity.type())));
  if (const auto all = authorize_withheld(who, *contract); !all) return answer(failure(all.error()));
  const auto make = [=, p = parts_]() -> result<runtime::state_change> {
    BV_ASSIGN(auto found, p->inside.state_at(entity, version));
    const auto reader = p->entities.visibility_of(who);
    if (found.before) BV_TRY(p->redact_state(*contract, entity, *found.before, reader, version - 1));
    BV_TRY(p->redact_state(*contract, entity, found.after, reader, version));
    return found;
  };
  // It is one request, and counted as one: the right to the state is only looked at.
  const auto state = element::state_of(*contract);
  parts_->entities.allow(who, element::events_of(*contract), entity, [=, p = parts_](const result<void>& hears) {
    if (!hears) return answer(failure(hears.error()));
    p->entities.explain(who, state, entity, {}, [=](const explanation& sees) {
      p->entities.audit(who, state, &entity, sees.said ? nullptr : &sees.said.error());
      if (!sees.said) return answer(failure(sees.said.error()));
      p->read<runtime::state_change>(who, make, read_gate(p->entities, who, state, entity).before(answer));
    });
  });
}

void inspection::try_out(const caller& who, runtime::command_request request, schema::instants times,
                         door::handler<std::string> answer) const {
  const auto what = parts_->entities.prepare(who, request);
  if (!what) return answer(failure(what.error()));
  if (const auto all = authorize_withheld(who, *what->of); !all) return answer(failure(all.error()));
  if (what->is_signal())
    return answer(failure(error_kind::invalid, "signal_not_decided",
                          what->name() + " is a signal, which no handler decides; send it instead of trying it"));
  // The outcome of a dry run tells the entity's version, and whether it exists.
  answer = read_gate(parts_->entities, who, element::state_of(*what->of), request.entity).before(std::move(answer));
  const auto tell = [=, p = parts_](const result<trial_shown>& shown) {
    answer(shown ? p->render(who, *what->of, request.entity, *shown, times) : failure(shown.error()));
  };
  const auto judge = [=, p = parts_](result<runtime::trial> outcome) {
    outcome ? p->show(who, *what, request, *std::move(outcome), tell) : answer(failure(outcome.error()));
  };
  const auto run = [=, p = parts_](const result<runtime::command_request>& sealed) {
    if (!sealed) return answer(failure(sealed.error()));
    p->read<runtime::trial>(
        who, [=] { return p->run(*what->of, *sealed); }, judge);
  };
  seal(parts_->source.entities, parts_->source.contracts, *what->of, parts_->keys, request, run);
}

void inspection::trace(const caller& who, clearance of, std::string trace_id, timestamp near,
                       door::handler<runtime::trace_found> answer) const {
  auto filter = of.filter();
  const auto members = filter.track_membership();
  const auto make = [=, p = parts_]() -> result<runtime::trace_found> {
    result<void> complete;
    const auto shown = [&](const runtime::logged_event& event) {
      const auto* const contract = p->source.contracts.find(event.entity.type());
      const auto* const type = contract ? contract->find_event(event.ordinal) : nullptr;
      if (!type || !complete) return false;
      const auto refreshed = refresh_membership(p->source.members, members.get(), ends_of(p->source.events));
      if (runtime::is_deferred(refreshed)) complete = refreshed;
      return refreshed && filter.shows(event) &&
             filter.wants({event.offset, contract->name(), type->type, event.entity, event.at});
    };
    BV_ASSIGN(auto found, p->inside.find_trace({.id = trace_id, .near = near, .shown = shown}));
    BV_TRY(complete);
    BV_TRY(p->redact_events(who, found.events));
    return found;
  };
  parts_->read<runtime::trace_found>(who, make, std::move(answer));
}

void inspection::spans(const caller& who, clearance of, std::string trace_id,
                       door::handler<gathered_spans> answer) const {
  if (!parts_->exchange)
    return answer(failure(error_kind::not_found, "not_inspectable", "this backend does not keep spans"));
  const auto deadline = std::chrono::steady_clock::now() + spans_timeout;
  auto make = [p = parts_, who, of = std::move(of), trace_id = std::move(trace_id),
               deadline]() -> result<gathered_spans> {
    const auto cluster = p->source.cluster ? p->source.cluster() : runtime::cluster_status{};
    std::vector<std::string> reachable, unreachable;
    for (const auto& peer : cluster.nodes)
      if (!peer.self) (peer.reached ? reachable : unreachable).push_back(peer.name);
    auto found = p->exchange->gather(trace_id, reachable, deadline);
    found.missing_nodes.insert(found.missing_nodes.end(), unreachable.begin(), unreachable.end());
    restrict_spans(found.spans, who, of.filter(), p->source.contracts);
    return found;
  };
  parts_->room->read<gathered_spans>(
      who, [](const door::handler<void>& then) { then({}); }, std::move(make), std::move(answer));
}

}  // namespace bv::edge
