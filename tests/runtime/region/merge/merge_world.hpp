#pragma once

#include <doctest/doctest.h>

#include <algorithm>

#include "runtime/region/merge/importer.hpp"
#include "runtime/region/merge/merger.hpp"
#include "tests/runtime/mirror/mirror_world.hpp"

namespace bv::test {

/// The greatest amount that was added to each counter, which depends on neither order nor repetition.
class greatest_amounts final : public runtime::projection {
 public:
  [[nodiscard]] std::string name() const override { return "amounts"; }
  [[nodiscard]] std::uint32_t revision() const override { return 1; }
  [[nodiscard]] std::vector<runtime::event_interest> interests() const override { return {{"counter", {0}}}; }
  [[nodiscard]] bool applies_pending() const override { return true; }
  result<void> apply(const runtime::logged_event& event, runtime::projection_rows& rows) const override {
    counter::event happened;
    BV_TRY(counter::contract::decode(event.payload, happened));
    BV_ASSIGN(const auto before, rows.get(event.entity.id()));
    const auto amount =
        std::max<long long>(std::get<counter::added>(happened).amount, std::stoll(before.value_or("0")));
    rows.put(bytes(event.entity.id()), std::to_string(amount));
    return {};
  }
};

inline const error no_link{error_kind::unavailable, "primary_unreachable", "no link"};
inline const error not_mergeable{error_kind::invalid, "not_mergeable", "the contracts differ"};

/// Holds the commands for the primary until the test delivers them.
struct held_commands final : runtime::gateway {
  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    waiting.emplace_back(std::move(request), std::move(answer));
  }
  void view(runtime::view_request request, runtime::view_handler answer) override {
    mirror->view(std::move(request), std::move(answer));
  }
  void when_current(timestamp deadline, std::function<void(result<void>)> done) override {
    mirror->when_current(deadline, std::move(done));
  }

  runtime::gateway* mirror = nullptr;
  std::vector<std::pair<runtime::command_request, runtime::receipt_handler>> waiting;
};

/// A primary, and two follower nodes that share one node as their local cluster.
struct merge_world : mirror_world {
  static constexpr std::uint32_t remembered_ids = 4;  ///< by each entity in the primary

  struct region_node {
    member& host;
    runtime::memory_cell backlog = {};
    held_commands primary = {};
    std::unique_ptr<runtime::region::merger> merger = {};
  };

  merge_world() {
    projections.push_back(std::make_shared<greatest_amounts>());
    retention.way_back = std::chrono::seconds{2};
    east.open({});
    construct(east, [](auto& options) { options.bounds.remembered_per_entity_max = remembered_ids; });
    REQUIRE(await([&](auto done) { east.node->start(done); }));
    for (auto* const follower : {&west, &sibling}) start_follower(*follower);
  }
  ~merge_world() {
    for (auto* const follower : {&west, &sibling}) stop_merger(*follower);
  }

  void start_follower(region_node& follower) {
    follower.merger = std::make_unique<runtime::region::merger>(
        actors.system(), follower.host.clock, follower.backlog,
        runtime::region::merger_options{1, true, ++starts,
                                        [this](const runtime::note& note) { notes += note.message; }});
    open_for(follower.host, {});
    REQUIRE(runtime::prepare_as_mirror(follower.host.log(), {}));
    construct(follower.host, [&](auto& options) {
      options.mirror = &follower.host.cell;
      follower.merger->configure_main(options);
    });
    if (!local.node) {
      local.open({});
      construct(local, [&](auto& options) {
        options = {.shards = 1, .notes = options.notes};
        follower.merger->configure_local(options);
      });
      REQUIRE(await([&](auto done) { local.node->start(done); }));
    }
    REQUIRE(await([&](auto done) { follower.host.node->start(done); }));
    copy(east, follower.host);
    follower.primary.mirror = &follower.host.node->entities();
    follower.merger->start(*follower.host.node, *follower.host.store.log, local.node.get(), follower.primary);
    pass(std::chrono::milliseconds{100});
  }
  void stop_merger(region_node& follower) {
    CHECK(await([&](auto done) { follower.merger->stop([done] { done({}); }); }));
    follower.primary.waiting.clear();
  }

  static runtime::command_request request_of(const counter::command& command, const std::string& id = {}) {
    return {.entity = counter_key("a"),
            .command = counter::contract::encode(command),
            .command_id = id,
            .from = {.principal = "ann", .correlation = "c 1"}};
  }
  result<runtime::receipt> write(region_node& follower, const counter::command& command, const std::string& id = {}) {
    return await<runtime::receipt>([&](auto done) { follower.merger->entities().ask(request_of(command, id), done); });
  }
  std::int64_t sum_at(region_node& follower) {
    const auto seen = await<runtime::entity_view>(
        [&](auto done) { follower.merger->entities().view({.entity = counter_key("a")}, done); });
    counter::state state;
    REQUIRE(counter::contract::decode(seen.value().state, state));
    return state.sum;
  }
  std::string greatest_at(region_node& follower) {
    REQUIRE(await([&](auto done) { follower.merger->entities().when_current({}, done); }));
    run_until([&] { return !follower.host.node->projection_of("amounts")->status().rebuilding; });
    return follower.host.node->projection_of("amounts")->get("a").value().value_or("none");
  }

  /// The primary executes the held commands, except the one at `failing`. Returns a function that sends the responses.
  std::function<void()> execute(region_node& follower, std::size_t failing = SIZE_MAX, const error& why = no_link) {
    pass(std::chrono::milliseconds{300});
    std::vector<std::function<void()>> responses;
    responses.reserve(follower.primary.waiting.size());
    for (const auto& held : std::exchange(follower.primary.waiting, {})) {
      result<runtime::receipt> response = failure(why);
      if (responses.size() != failing)
        response = await<runtime::receipt>([&](auto done) { east.node->entities().ask(held.first, done); });
      responses.emplace_back([answer = held.second, response] { answer(response); });
    }
    copy(east, follower.host);
    return [this, responses] {
      for (const auto& respond : responses) respond();
      pass(std::chrono::milliseconds{200});
    };
  }
  std::vector<std::int64_t> amounts_in_east() {
    const auto history = east.node->events().history(counter_key("a"), 0, 100).value();
    std::vector<std::int64_t> amounts;
    amounts.reserve(history.size());
    for (const auto& logged : history) {
      counter::event event;
      REQUIRE(counter::contract::decode(logged.payload, event));
      amounts.push_back(std::get<counter::added>(event).amount);
    }
    return amounts;
  }

  void make_east_forget_ids() {
    for (std::uint32_t i = 0; i < remembered_ids; ++i) REQUIRE(ask(east, "a", counter::touch{}));
    pass(runtime::region::importer::search_age);
  }
  std::size_t events_in_outbox() {
    const std::vector<runtime::event_interest> counters{{"counter"}};
    return local.node->events().read_kept({}, {}, std::size_t{1} << 20, counters).value().events.size();
  }

  std::string notes;
  member &east = add_member(), &local = add_member();
  region_node west{add_member()}, sibling{add_member()};
};

}  // namespace bv::test
