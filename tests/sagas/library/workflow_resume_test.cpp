// How much of the journal a crash makes the node read for a workflow.
// covers: runtime/shards/shard_record.cpp
#include <doctest/doctest.h>

#include <bitvelocity/domain.hpp>
#include <bitvelocity/workflow.hpp>

#include "runtime/entities/entity.hpp"
#include "runtime/shard_of.hpp"
#include "sagas/engine/engine.hpp"
#include "tests/sagas/hand_run_node.hpp"
#include "tests/sagas/library/board_rules.hpp"

namespace bv::test::board {
namespace {

/// Pins a notice in each iteration. With the text "wait", it first waits for a signal.
void pin_repeatedly(workflow_run& run, const notice& input) {
  constexpr std::uint64_t iterations_without_wait = 20;
  if (input.text == "wait") run.wait({"go"});
  run.call(to<contract>(std::to_string(run.iteration()), pin{input.text}));
  if (input.text == "wait" || run.iteration() < iterations_without_wait) run.continue_with(input);
}

struct looping_node : hand_run_node {
  explicit looping_node(const std::string& text)
      : hand_run_node({domain("boards")
                           .aggregate(make_aggregate<contract>())
                           .saga(workflow<notice>("loop", version{1}, pin_repeatedly))}) {
    tell<sagas::run::contract>("loop-1", sagas::run::start{.definition = "loop", .input = encode(notice{text})}, "");
  }

  /// Loads the run from the store, as a restarted node does.
  runtime::recovered_entity recover() {
    const auto key = entity_key::trusted(entity_key::default_tenant, "saga", "loop-1");
    const auto type = sagas::make_saga(sagas::make_engine({}));
    return runtime::recover_entity(store, runtime::shard_of(key, 4), key, *type, {}).value();
  }
};

}  // namespace

TEST_CASE("workflow resume: a waiting run replays fewer than 16 events, however often it has looped") {
  constexpr std::uint64_t iterations = 60;
  looping_node node("wait");
  for (std::uint64_t iteration = 1; iteration <= iterations; ++iteration) {
    node.tell<sagas::run::contract>("loop-1", sagas::run::receive{"go", {}}, "");
    const auto state = node.look<sagas::run::contract>("loop-1");
    REQUIRE(state.iteration == iteration);
    REQUIRE(state.awaited_signals.size() == 1);
    const auto loaded = node.recover();
    REQUIRE(loaded.events_since_snapshot < 16);
    REQUIRE(loaded.batches_since_snapshot <= 16);
  }
  CHECK(node.node->metrics().snapshots_taken <= node.recover().version / 16);
}

TEST_CASE("workflow resume: a run that never waits gets no early snapshot") {
  looping_node node("hurry");
  REQUIRE(node.look<sagas::run::contract>("loop-1").status == sagas::run::status::completed);
  CHECK(node.recover().events_since_snapshot > 16);
  CHECK(node.node->metrics().snapshots_taken == 0);
}

}  // namespace bv::test::board
