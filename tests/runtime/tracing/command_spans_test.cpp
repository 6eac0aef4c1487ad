#include "runtime/tracing/command_spans.hpp"

#include <doctest/doctest.h>

#include "storage/batch.hpp"
#include "tests/runtime/shard_world.hpp"

namespace bv::runtime {
namespace {

constexpr std::string_view request_traceparent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

command_request traced_addition(std::int64_t amount, std::string_view traceparent = request_traceparent) {
  return {.entity = test::counter_key("a"),
          .command = test::counter::contract::encode(test::counter::command(test::counter::add{amount})),
          .command_id = "c1",
          .from = {.principal = "ada by sam", .trace = std::string(traceparent)}};
}

void run_traced(test::shard_world& world, command_request request) {
  request.deadline = world.time.now() + std::chrono::seconds{10};
  bool answered = false;
  world.ask(std::move(request), [&](const result<receipt>&) { answered = true; });
  world.run_mail();
  while (world.recoveries_waiting() > 0) world.recover_one();
  world.time.advance(duration{700});
  world.settle();
  REQUIRE(answered);
}

std::string last_stored_traceparent(test::shard_world& world) {
  auto& log = *world.store().log;
  const auto page = log.read(test::only_shard, log.bounds(test::only_shard).last, 1).value();
  auto batch = storage::batch_reader::open(page.at(0).data).value();
  storage::record_view record;
  std::vector<storage::event_view> events;
  for (std::uint32_t i = 0; i < batch.record_count(); ++i) REQUIRE(batch.next(record, events).has_value());
  return std::string(record.trace);
}

}  // namespace

TEST_CASE("command spans: a command has its commit as a child, and is the parent that the journal stores") {
  test::shard_world world;
  run_traced(world, traced_addition(1));
  const auto spans = world.tracing.recent();
  REQUIRE(spans.size() == 2);
  const auto &commit = *spans[0], &command = *spans[1];
  CHECK(command.name == "counter add");
  CHECK(command.parent_id == 0x00f067aa0ba902b7U);
  CHECK(std::string(command.text(span_key::entity_id)) == "a");
  CHECK(std::string(command.text(span_key::user_id)) == "ada");
  CHECK(commit.name == "commit");
  CHECK(commit.parent_id == command.context.span_id);
  CHECK((commit.end - commit.start).count() == 700);
  CHECK(last_stored_traceparent(world) == command.traceparent());
}

TEST_CASE("command spans: an unsampled command has none, and its traceparent is stored unchanged") {
  const std::string unsampled = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-00";
  test::shard_world world;
  run_traced(world, traced_addition(1, unsampled));
  CHECK(world.tracing.metrics().finished == 0);
  CHECK(last_stored_traceparent(world) == unsampled);
}

TEST_CASE("command spans: a rejection is named, and is no failure") {
  test::shard_world world;
  run_traced(world, traced_addition(-1));
  const auto spans = world.tracing.recent();
  REQUIRE_FALSE(spans.empty());
  CHECK_FALSE(spans.back()->failed);
  CHECK_FALSE(spans.back()->text(span_key::rejection).empty());
}

TEST_CASE("command spans: after a restart, the repeated command reports the stored span, also when it is forwarded") {
  test::shard_world world;
  run_traced(world, traced_addition(1));
  const auto stored = last_stored_traceparent(world);
  world.crash_and_restart();

  auto request = traced_addition(1);
  request.deadline = world.time.now() + std::chrono::seconds{10};
  receipt_handler answer = [](const result<receipt>&) {};
  trace_forwarding(world.tracing, request, answer);
  world.shard().deliver(
      admitted_command{.request = request, .answer = answer, .admitted = world.time.now(), .forwarded = true});
  world.settle();
  const auto spans = world.tracing.recent();
  REQUIRE(spans.size() == 4);
  const auto &repeated = *spans[2], &forward = *spans[3];
  CHECK(repeated.traceparent() == stored);
  CHECK(repeated.find("bv.command.repeated") != nullptr);
  CHECK(repeated.parent_id == forward.context.span_id);
  CHECK(forward.name == "forward counter");
  CHECK(forward.parent_id == 0x00f067aa0ba902b7U);
}

}  // namespace bv::runtime
