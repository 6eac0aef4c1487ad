#include "runtime/inspection/inspector.hpp"

#include <algorithm>
#include <chrono>
#include <future>
#include <span>
#include <utility>

#include "base/schema/contract.hpp"
#include "base/signature.hpp"
#include "runtime/entities/deletion.hpp"
#include "runtime/entities/entity.hpp"
#include "runtime/entities/remote_type.hpp"
#include "runtime/inspection/stored_reads.hpp"
#include "runtime/random.hpp"
#include "runtime/refusal.hpp"
#include "runtime/shard_of.hpp"
#include "runtime/user_code.hpp"

namespace bv::runtime {
namespace {

/// Of one question to a remote handler, whose messages are bounded.
constexpr std::size_t events_a_question_max = 500;
/// A handler's link has a shorter deadline of its own; this one is for a link that has been stopped.
constexpr std::chrono::seconds handler_patience{30};

template <class Question>
result<remote_outcome> ask_and_wait(const remote_type& type, Question question) {
  const auto said = std::make_shared<std::promise<result<remote_outcome>>>();
  auto heard = said->get_future();
  type.ask(std::move(question), [said](result<remote_outcome> outcome) { said->set_value(std::move(outcome)); });
  if (heard.wait_for(handler_patience) == std::future_status::ready) return heard.get();
  return failure(error_kind::unavailable, "handler_unavailable",
                 "the handler " + type.handler() + " is not responding");
}

/// A remote type only notes events: its handler has to evolve by them before the state can be used.
result<void> catch_up(const aggregate_type& type, const entity_key& who, std::uint64_t version, entity_state& state) {
  const auto* const remote = dynamic_cast<const remote_type*>(&type);
  if (!remote || !remote_type::behind(state)) return {};
  BV_ASSIGN(auto said, ask_and_wait(*remote, remote_type::to_evolve(who, version, state)));
  remote_type::adopt(state, said);
  return {};
}

/// `version`: of the state, before and after.
result<bytes> evolve_by(const aggregate_type& type, const entity_key& who, std::span<const bytes> events,
                        std::uint64_t& version, entity_state& state) {
  for (const auto& event : events) {
    BV_TRY(replay_event(type, who, version + 1, state, event));
    if (++version % events_a_question_max == 0) BV_TRY(catch_up(type, who, version, state));
  }
  BV_TRY(catch_up(type, who, version, state));
  return type.encode(state);
}

result<std::unique_ptr<entity_state>> first_state_of(const aggregate_type& type, const entity_past& past) {
  if (past.state) return type.decode(*past.state);
  return type.create();
}

/// Of the remembered commands, an entity of another node has only that with `command_id`.
result<recovered_entity> present(const inspector::environment& around, const stored_reads& stored,
                                 const aggregate_type& type, const entity_key& who, const std::string& command_id) {
  const auto shard = shard_of(who, around.log.shard_count());
  if (around.log.holds(shard)) {
    auto found = recover_entity(around.store, shard, who, type, around.bounds);
    if (!around.log.holds(shard)) return failure(shard_unavailable(shard));
    if (found) BV_TRY(catch_up(type, who, found->version, *found->state));
    return found;
  }
  BV_ASSIGN(auto copy, stored.entity(shard, {who, command_id}));
  recovered_entity found;
  BV_ASSIGN(found.state, first_state_of(type, copy.past));
  found.version = copy.past.version;
  found.deleted = copy.deleted;
  if (copy.command) found.remembered.remember(*std::move(copy.command), 1, around.bounds.remember_for);
  if (!copy.past.events.empty()) BV_TRY(evolve_by(type, who, copy.past.events, found.version, *found.state));
  return found;
}

/// As aggregate_type::handle(), wherever the rules are.
result<std::vector<encoded_event>> decide_anywhere(const aggregate_type& type, entity_state& state,
                                                   const bytes& command, const context& about) {
  const auto* const remote = dynamic_cast<const remote_type*>(&type);
  if (!remote)
    return run_user_code([&] { return describe_command(type.contract(), about.self, command); },
                         [&] { return type.handle(state, command, about); });
  BV_ASSIGN(auto said, ask_and_wait(*remote, remote_type::decision{.self = about.self,
                                                                   .version = about.version,
                                                                   .state = type.encode(state),
                                                                   .command = command,
                                                                   .now = about.now,
                                                                   .principal = std::string(about.principal),
                                                                   .command_id = std::string(about.command_id),
                                                                   .random = about.random,
                                                                   .by_operator = about.by_operator}));
  if (!said.events.empty()) remote_type::adopt(state, said);
  return std::move(said.events);
}

/// How a shard answers without asking the rules; nothing if it asks them.
std::optional<result<receipt>> without_deciding(const recovered_entity& found, const command_request& request) {
  const auto* const first = request.command_id.empty() ? nullptr : found.remembered.find(hash128(request.command_id));
  if (first && first->body_hash != hash64(request.command))
    return failure(error_kind::conflict, "command_id_reused", "this command id was used for another command");
  if (first)
    if (auto said = decode_reply(first->reply); said || !passes(said.error())) return said;
  if (found.deleted) return failure(entity_deleted(request.entity));
  if (request.expected_version.value_or(found.version) == found.version) return std::nullopt;
  return failure(error_kind::precondition_failed, "version_mismatch",
                 "the current version is " + std::to_string(found.version), "expectedVersion");
}

/// The last text before all that begin with `prefix`, among those that an id can be: no id has the byte 0x7f.
std::string just_before(std::string_view prefix) {
  if (prefix.empty()) return {};
  std::string before(prefix);
  --before.back();
  return before + '\x7f';
}

}  // namespace

void inspector::connect(shard_calls* calls) { stored_ = std::make_shared<const stored_reads>(around_, calls); }

result<entity_page> inspector::list(std::string_view tenant, std::string_view type, std::string_view prefix,
                                    std::string_view after, std::size_t count_max) const {
  const std::tuple request{std::string(tenant), std::string(type), std::max(just_before(prefix), std::string(after)),
                           count_max + 1};
  const auto shard_count = around_.log.shard_count();
  std::vector<std::pair<storage::shard_id, std::remove_const_t<decltype(request)>>> listings;
  listings.reserve(shard_count);
  for (storage::shard_id shard{0}; shard.value < shard_count; shard = shard.next())
    listings.emplace_back(shard, request);
  BV_ASSIGN(auto listed, stored_->keys.gather(listings));
  std::vector<entity_key> keys;
  for (auto& some : listed)
    for (auto& key : some)
      if (key.id().starts_with(prefix)) keys.push_back(std::move(key));
  std::ranges::sort(keys);
  entity_page page;
  if (keys.size() > count_max) {
    keys.resize(count_max);
    page.next_after = keys.back().id();
  }
  std::map<storage::shard_id, std::vector<entity_key>> by_shard;
  for (auto& key : keys) by_shard[shard_of(key, shard_count)].push_back(std::move(key));
  const std::vector<std::pair<storage::shard_id, std::vector<entity_key>>> lookups(by_shard.begin(), by_shard.end());
  BV_ASSIGN(const auto versions, stored_->versions.gather(lookups));
  for (std::size_t i = 0; i < lookups.size(); ++i)
    for (std::size_t n = 0; n < lookups[i].second.size(); ++n)
      // The index also has those of which nothing but a refusal is remembered.
      if (const auto version = versions[i].at(n); version > 0) page.entities.push_back({lookups[i].second[n], version});
  std::ranges::sort(page.entities, {}, &listed_entity::key);
  return page;
}

result<std::uint64_t> inspector::version_of(const entity_key& who) const {
  BV_ASSIGN(const auto versions, stored_->versions(shard_of(who, around_.log.shard_count()), std::vector{who}));
  return versions.at(0);
}

result<entity_view> inspector::state_of(const entity_key& who) const {
  BV_ASSIGN(const auto* const type, inspected_type(around_, who));
  BV_ASSIGN(const auto found, present(around_, *stored_, *type, who, {}));
  return view_of_state(*type, found.version, type->encode(*found.state), found.deleted);
}

result<state_change> inspector::state_at(const entity_key& who, std::uint64_t version) const {
  BV_ASSIGN(const auto* const type, inspected_type(around_, who));
  BV_ASSIGN(auto past, stored_->past(shard_of(who, around_.log.shard_count()), {who, version}));
  BV_ASSIGN(const auto state, first_state_of(*type, past));
  state_change made;
  std::span<const bytes> events = past.events;
  if (!events.empty()) {
    BV_ASSIGN(made.before, evolve_by(*type, who, events.first(events.size() - 1), past.version, *state));
    events = events.last(1);
  }
  BV_ASSIGN(made.after, evolve_by(*type, who, events, past.version, *state));
  return made;
}

result<trial> inspector::try_out(const command_request& request) const {
  const auto& who = request.entity;
  if (request.command.size() > around_.bounds.command_size_bytes_max)
    return failure(error_kind::too_large, "command_too_large",
                   "a command has at most " + std::to_string(around_.bounds.command_size_bytes_max) + " bytes");
  BV_ASSIGN(const auto* const type, inspected_type(around_, who));
  BV_ASSIGN(auto found, present(around_, *stored_, *type, who, request.command_id));
  trial made{.before = view_of_state(*type, found.version, type->encode(*found.state), found.deleted),
             .events = {},
             .after = {}};
  made.after = made.before;

  const auto now = around_.time.now();
  found.remembered.forget_before(now - around_.bounds.remember_for);
  if (auto settled = without_deciding(found, request)) {
    if (!*settled) made.events = failure(settled->error());
    return made;
  }

  // Not of the node's seed: what a trial shows must tell nothing of the lots that real decisions draw.
  const auto chance = derive_seed(static_cast<std::uint64_t>(now.ns), who.text());
  made.events = decide_anywhere(*type, *found.state, request.command,
                                {.now = now,
                                 .self = who,
                                 .version = found.version,
                                 .principal = signature::of(request.from.principal).principal,
                                 .command_id = request.command_id,
                                 .random = chance,
                                 .known = around_.known,
                                 .by_operator = request.from.is_operator,
                                 .roles = request.from.roles});
  if (!made.events && !is_refusal(made.events.error().kind)) return failure(made.events.error());
  if (!made.events || made.events->empty()) return made;
  BV_TRY(check_deletion(*type, *made.events, around_.known));
  made.after = view_of_state(*type, found.version + made.events->size(), type->encode(*found.state),
                             type->contract().deletes(made.events->back().ordinal));
  return made;
}

/// Each shard on another node gets its share of the bytes. The result covers the time that all searches have covered.
result<trace_found> inspector::find_trace(const trace_question& asked) const {
  const auto& log = around_.log;
  const auto share_bytes = asked.read_bytes_max / log.shard_count();
  auto local = asked;
  std::vector<std::pair<storage::shard_id, std::tuple<std::string, timestamp, std::size_t, std::size_t>>> remote;
  for (storage::shard_id shard{0}; shard.value < log.shard_count(); shard = shard.next()) {
    if (log.holds(shard))
      local.shards.push_back(shard);
    else
      remote.emplace_back(shard, std::tuple(asked.id, asked.near, asked.events_max, share_bytes));
  }
  local.read_bytes_max -= remote.size() * share_bytes;
  auto found = local.shards.empty() ? result<trace_found>() : search_trace(*around_.store.log, around_.log, local);
  for (const auto shard : local.shards)
    if (!log.holds(shard)) return failure(shard_unavailable(shard));
  if (!found || remote.empty()) return found;
  BV_ASSIGN(auto parts, stored_->trace.gather(remote));
  for (auto& part : parts) {
    for (auto& event : part.events)
      if (asked.shown(event)) found->events.push_back(std::move(event));
    found->from = std::max(found->from, part.from);
    if (part.until) found->until = std::min(found->until.value_or(*part.until), *part.until);
  }
  std::ranges::sort(found->events, {}, [](const logged_event& one) { return std::tie(one.at, one.shard, one.offset); });
  return found;
}

}  // namespace bv::runtime
