#include "tests/runtime/stored_data/purse_world.hpp"

#include <algorithm>
#include <stdexcept>

namespace bv::test::purse {

using purse_decision = result<std::vector<event>>;

purse_decision decide(const state&, const emit& cmd, const runtime::context&) { return cmd.events; }
purse_decision decide(const state& current, const reject&, const runtime::context&) {
  return failure(error_kind::conflict, "rejected", "the memo is " + current.memo);
}
purse_decision decide(const state& current, const remind&, const runtime::context&) {
  return std::vector<event>{noted{current.owner, "reminded", {}}};
}

cents_added upcast(const euros_added& old) { return {old.euros * 100}; }
credited upcast(const cents_added& old) {
  if (upcaster_is_broken && old.cents == unconvertible_cents) throw std::runtime_error("an unlucky number");
  return {old.cents, "EUR"};
}

void evolve(state& current, const credited& evt) { current.cents += evt.cents; }
void evolve(state& current, const noted& evt) {
  current.owner = evt.owner;
  current.memo = evt.memo;
  current.remind_at = evt.remind_at;
}
void evolve(state&, const closed&) {}

std::optional<runtime::wake_up_at<command>> wake_up(const state& current) {
  if (current.remind_at == timestamp{}) return std::nullopt;
  return runtime::wake_up_at<command>{current.remind_at, remind{}};
}

}  // namespace bv::test::purse

namespace bv::test {

std::shared_ptr<const runtime::aggregate_type> make_purse() {
  return std::make_shared<runtime::typed_aggregate<purse::contract>>();
}

result<void> balances::apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const {
  purse::event event;
  BV_TRY(purse::decode(logged.payload, event));
  const bytes id(logged.entity.id());
  BV_ASSIGN(const auto before, rows.get(id));
  if (std::holds_alternative<purse::closed>(event))
    rows.remove(id);
  else
    rows.put(id, std::to_string(std::stoll(before.value_or("0")) + std::get<purse::credited>(event).cents));
  return {};
}

purse_world::purse_world(storage::memory_disk& on) : node_world(on) {
  aggregates = {make_purse()};
  retention.way_back = std::chrono::minutes{30};
}

result<runtime::receipt> purse_world::send(std::string_view id, const purse::command& command, std::string command_id) {
  result<runtime::receipt> response = failure(error_kind::timeout, "no_response", "");
  node->entities().ask({.entity = purse_key(id),
                        .command = purse::encode(command),
                        .command_id = std::move(command_id),
                        .from = {.source = runtime::origin::node},
                        .deadline = {},
                        .expected_version = {},
                        .wants_events = true},
                       [&](result<runtime::receipt> got) { response = std::move(got); });
  run();
  return response;
}

void purse_world::emit(std::string_view id, std::vector<purse::event> events, std::string command_id) {
  const auto response = send(id, purse::emit{std::move(events)}, std::move(command_id));
  if (!response) FAIL(describe(response.error()));
}

result<runtime::entity_view> purse_world::view(std::string_view id, runtime::consistency wanted) {
  result<runtime::entity_view> response = failure(error_kind::timeout, "no_response", "");
  node->entities().view({.entity = purse_key(id), .wanted = wanted},
                        [&](result<runtime::entity_view> got) { response = std::move(got); });
  run();
  return response;
}

purse::state purse_world::state(std::string_view id) {
  purse::state current;
  REQUIRE(view(id).and_then([&](const auto& seen) { return purse::decode(seen.state, current); }));
  return current;
}

std::string purse_world::balance(std::string_view id) {
  advance(std::chrono::seconds{1});
  return node->projection_of("balances")->get(id).value().value_or("none");
}

void purse_world::age(duration by) {
  constexpr std::chrono::seconds step{10};
  for (duration gone{}; gone < by; gone += step) advance(step);
}

std::vector<std::vector<storage::log_entry>> purse_world::logs() const {
  std::vector<std::vector<storage::log_entry>> all(node_world::shard_count);
  for (storage::shard_id shard{0}; shard.value < node_world::shard_count; ++shard.value)
    all[shard.value] = store.log->read(shard, storage::log_index{1}, std::size_t{1} << 30).value();
  return all;
}

bool purse_world::log_has(std::string_view text) const {
  return std::ranges::any_of(logs(), [&](const auto& log) {
    return std::ranges::any_of(log, [&](const auto& batch) { return batch.data.find(text) != bytes::npos; });
  });
}

bool purse_world::noted(std::string_view text) const {
  return std::ranges::any_of(notes, [&](const std::string& note) { return note.find(text) != note.npos; });
}

}  // namespace bv::test
