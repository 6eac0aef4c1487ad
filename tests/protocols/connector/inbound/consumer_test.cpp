// covers: protocols/connector/inbound/command_sender.cpp protocols/connector/inbound/offset_tracker.cpp
#include "protocols/connector/inbound/consumer.hpp"

#include <doctest/doctest.h>

#include <map>
#include <set>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "protocols/edge/door/guard.hpp"
#include "runtime/entities/command_chains.hpp"
#include "runtime/random.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::connector::inbound {
namespace {

namespace inventory = commerce::inventory;
using quantities = std::vector<std::uint32_t>;

constexpr std::uint32_t rejected_quantity = 13;

/// Shards that hold requests until the test runs them. They deduplicate and follow chains as the real ones do.
struct held_shards final : runtime::gateway {
  struct held_request {
    runtime::command_request request;
    runtime::receipt_handler respond;
  };

  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    held.push_back({std::move(request), std::move(answer)});
  }
  void view(runtime::view_request, runtime::view_handler answer) override { answer(runtime::entity_view{}); }

  result<runtime::receipt> execute(const runtime::command_request& request) {
    auto& chain = chains[request.entity];
    inventory::command command;
    REQUIRE(inventory::contract::decode(request.command, command).has_value());
    const auto quantity = std::get<inventory::receive>(command).quantity;
    const bool repeated = remembered.contains(request.command_id);
    if (!repeated && !chain.allows(request.link)) return failure(runtime::out_of_order());
    remembered.insert(request.command_id);
    chain.extend(request.link);
    if (quantity == rejected_quantity) return failure({error_kind::conflict, "unlucky", "not this quantity", {}, 1000});
    if (!repeated) applied[std::string(request.entity.id())].push_back(quantity);
    return runtime::receipt{.repeated = repeated};
  }

  void run_all() {
    for (const auto& [request, respond] : std::exchange(held, {})) respond(execute(request));
  }
  void fail_all(const error& cause) {
    for (const auto& [request, respond] : std::exchange(held, {})) respond(failure(cause));
  }

  std::vector<held_request> held;
  std::map<entity_key, runtime::command_chains> chains;
  std::set<std::string> remembered;
  std::map<std::string, quantities> applied;
};

record receipt_record(position at, const std::string& sku, std::uint32_t quantity) {
  return {.at = at,
          .source_id = std::to_string(at.partition) + '/' + std::to_string(at.offset),
          .key = "inventory/" + sku,
          .body = R"({"command":{"receive":{"quantity":)" + std::to_string(quantity) + "}}}"};
}

struct consumer_world {
  held_shards shards;
  edge::guard guard{shards, {&inventory::contract::reflection(), &commerce::cart::contract::reflection()}};
  settings connector{.principal = "warehouse", .scopes = {"inventory:write"}};
  int wakes = 0;
  consumer_options options{.protocol = "test", .wake = [this] { ++wakes; }};
  timestamp now{1};
  std::unique_ptr<consumer> in;

  consumer_world() { restart(); }
  void restart() {
    ++options.seed;
    in = consumer::make(guard, connector, options).value();
  }
  progress turn() { return in->turn(now); }
  /// Sends, commits and processes the responses.
  progress round_trip() {
    turn();
    shards.run_all();
    return turn();
  }
  /// Fails what is in flight, and lets the retry delay pass.
  progress fail_and_wait(const error& cause) {
    shards.fail_all(cause);
    auto failed = turn();
    now = failed.due.value_or(now);
    turn();
    return failed;
  }
};

TEST_CASE_FIXTURE(consumer_world, "consumer: the span of a record that is dropped unfinished is reported") {
  runtime::system_clock time;
  runtime::tracer tracer{time, {.enabled = true}};
  const edge::guard traced_guard{shards, {&inventory::contract::reflection()}, {.tracer = &tracer}};
  auto traced = consumer::make(traced_guard, connector, options).value();
  const error overload{error_kind::overloaded, "overloaded", "the shard is full"};
  traced->add(receipt_record({0, 10}, "a", 1));
  traced->turn(now);

  SUBCASE("it is revoked while it waits for a retry") {
    shards.fail_all(overload);
    traced->turn(now);
    traced->revoke(0);
  }
  SUBCASE("it is revoked in flight, and then fails") {
    traced->revoke(0);
    shards.fail_all(overload);
    traced->turn(now);
  }
  SUBCASE("the consumer is destroyed") { traced.reset(); }

  const auto recorded = tracer.recent();
  REQUIRE(recorded.size() == 1);
  CHECK(recorded[0]->text(runtime::span_key::error_type) == "record_abandoned");
}

TEST_CASE_FIXTURE(consumer_world, "consumer: a position waits for every earlier record and dead letter") {
  in->add(receipt_record({0, 10}, "a", 1));
  in->add(receipt_record({0, 12}, "a", rejected_quantity));
  in->add({.at = {0, 13}, .body = "?"});
  in->add(receipt_record({0, 14}, "a", 2));
  const auto sent = turn();
  CHECK(sent.acknowledgeable.empty());
  CHECK(sent.dead_letters.at(0).reason.code == "malformed_json");
  CHECK(shards.held.at(0).request.from.principal == "warehouse");
  CHECK(shards.held.at(0).request.rejection_is_final);
  shards.run_all();
  CHECK(wakes == 1);

  const auto committed = turn();
  CHECK(committed.acknowledgeable == std::vector<position>{{0, 10}});
  CHECK(committed.dead_letters.at(0).reason.code == "unlucky");
  CHECK(committed.dead_letters.at(0).original.body == receipt_record({}, "a", rejected_quantity).body);
  in->dead_letter_stored({0, 13});
  CHECK(turn().acknowledgeable.empty());
  in->dead_letter_stored({0, 12});
  CHECK(turn().acknowledgeable == std::vector<position>{{0, 14}});
  CHECK(in->unfinished() == 0);
  CHECK(in->totals().applied == 2);
  CHECK(in->totals().dead_letters == 2);
}

TEST_CASE_FIXTURE(consumer_world, "consumer: finished records behind an unstored dead letter can be taken singly") {
  connector.window_records = 3;
  restart();
  in->add({.at = {0, 1}, .body = "?"});
  in->add(receipt_record({0, 2}, "a", 1));
  in->add(receipt_record({0, 3}, "a", 2));
  CHECK(round_trip().acknowledgeable.empty());
  CHECK(in->take_finished(0) == std::vector<std::int64_t>{2, 3});
  CHECK(in->take_finished(0).empty());
  CHECK(in->room() == 2);
  in->dead_letter_stored({0, 1});
  CHECK(turn().acknowledgeable == std::vector<position>{{0, 1}});
}

TEST_CASE_FIXTURE(consumer_world, "consumer: room is limited by unconfirmed records, bytes and a pause") {
  connector.window_records = 2;
  options.held_size_bytes_max = options.body_size_bytes_max = 200;
  restart();
  in->add(receipt_record({0, 0}, "a", 1));
  in->add(receipt_record({0, 1}, "a", 2));
  in->confirm({0, 1});
  CHECK(round_trip().acknowledgeable.size() == 1);
  CHECK(in->room() == 0);
  in->confirm({0, 1});
  CHECK(in->room() == 2);

  in->add({.at = {0, 2}, .body = std::string(201, ' ')});
  CHECK(turn().dead_letters.at(0).reason.code == "record_too_large");
  CHECK(in->room() == 0);
  in->dead_letter_stored({0, 2});
  CHECK(in->room() == 1);
  in->set_paused(true);
  CHECK(in->room() == 0);
}

TEST_CASE_FIXTURE(consumer_world, "consumer: a busy entity needs few round trips, within the limit of commands") {
  for (std::uint32_t i = 0; i < 2000; ++i) in->add(receipt_record({0, i}, "a", 100 + i));
  int round_trips = 0;
  for (turn(); in->unfinished() > 0; turn()) {
    REQUIRE(shards.held.size() <= options.in_flight_per_entity_max);
    shards.run_all();
    ++round_trips;
  }
  CHECK(round_trips == 7);
  CHECK(std::ranges::is_sorted(shards.applied["a"]));
}

TEST_CASE_FIXTURE(consumer_world, "consumer: a temporary error is retried without limit, and reported meanwhile") {
  in->add(receipt_record({0, 0}, "a", 1));
  turn();
  for (const auto kind : {error_kind::overloaded, error_kind::unavailable, error_kind::timeout, error_kind::internal})
    for (int attempt = 0; attempt < 20; ++attempt) {
      const auto before = now;
      REQUIRE(fail_and_wait({kind, "later", "not now"}).dead_letters.empty());
      REQUIRE(now > before);
      REQUIRE(now - before <= options.retry_delay_max);
    }
  CHECK(in->problem().value().code == "later");
  SUBCASE("until it succeeds") { CHECK(round_trip().acknowledgeable.size() == 1); }
  SUBCASE("until its partition is revoked") {
    in->revoke(0);
    CHECK(round_trip().acknowledgeable.empty());
  }
  CHECK_FALSE(in->problem());
}

TEST_CASE_FIXTURE(consumer_world, "consumer: a record whose handler keeps failing is a dead letter") {
  in->add(receipt_record({0, 0}, "a", 1));
  turn();
  const error fault{error_kind::internal, "handler_failed", "it threw"};
  CHECK(fail_and_wait(fault).dead_letters.empty());
  CHECK(fail_and_wait(fault).dead_letters.empty());
  CHECK(fail_and_wait(fault).dead_letters.at(0).reason == fault);
}

TEST_CASE_FIXTURE(consumer_world, "consumer: a reused ID is a duplicate, unless the producer chose it") {
  in->add(receipt_record({0, 0}, "a", 1));
  auto keyed = receipt_record({0, 1}, "b", 1);
  keyed.headers = {{"idempotency-key", "k1"}};
  in->add(keyed);
  turn();
  const auto reused = fail_and_wait({error_kind::conflict, "command_id_reused", "another command"});
  CHECK(reused.acknowledgeable == std::vector<position>{{0, 0}});
  CHECK(reused.dead_letters.at(0).original.at == position{0, 1});
}

TEST_CASE_FIXTURE(consumer_world, "consumer: a permission error counts only at the start of a chain") {
  in->add(receipt_record({0, 0}, "a", 1));
  in->add(receipt_record({0, 1}, "a", 2));
  turn();
  const error denied{error_kind::forbidden, "policy_forbids", "not in this state"};
  CHECK(fail_and_wait(denied).dead_letters.size() == 1);
  CHECK(round_trip().dead_letters.empty());
  CHECK(shards.applied["a"] == quantities{2});
}

TEST_CASE_FIXTURE(consumer_world, "consumer: a command with personal fields is alone in flight for its entity") {
  connector.scopes = {"cart:manage:any", "order:write:any"};
  restart();
  std::int64_t offset = 0;
  for (const std::string command : {"clear", "checkout", "clear"})
    in->add({.at = {0, offset++}, .key = "cart/ann", .body = R"({"command":")" + command + "\"}"});
  for (turn(); in->unfinished() > 0; turn()) {
    REQUIRE(shards.held.size() == 1);
    std::exchange(shards.held, {}).front().respond(runtime::receipt{});
  }
}

TEST_CASE_FIXTURE(consumer_world, "consumer: the principal has only its configured permissions") {
  in->add({.key = "cart/ann", .body = R"({"command":"clear"})"});
  CHECK(round_trip().dead_letters.at(0).reason.code == "scope_missing");

  const auto error_of = [&](std::string type, std::string command, std::string scope) {
    const auto made = consumer::make(
        guard, {.principal = "p", .scopes = {std::move(scope)}, .type = std::move(type), .command = std::move(command)},
        options);
    return made ? "" : made.error().code;
  };
  CHECK(error_of("cart", "clear", "cart:manage:any").empty());
  CHECK(error_of("boat", "", "*") == "unknown_type");
  CHECK(error_of("cart", "expire", "*") == "unknown_command");
  CHECK(error_of("cart", "clear", "inventory:write") == "scope_missing");
  CHECK(error_of("", "", "cart:mange") == "scope_missing");
}

TEST_CASE_FIXTURE(consumer_world, "consumer: responses after its end are discarded") {
  in->add(receipt_record({0, 0}, "a", 1));
  turn();
  in.reset();
  shards.run_all();
  CHECK(wakes == 0);
}

/// A broker with three partitions, and faults in every place.
struct faulty_run : consumer_world {
  static constexpr std::uint32_t records_per_partition = 60;
  struct partition_state {
    std::vector<record> log;
    std::size_t fetched = 0, committed = 0;
  };

  runtime::random_source random;
  std::vector<partition_state> partitions{3};
  std::map<std::string, quantities> expected;
  std::set<std::string> stored_dead_letters;

  explicit faulty_run(std::uint64_t seed) : random(seed) {
    connector.window_records = 1 + static_cast<std::uint32_t>(random.below(40));
    options.in_flight_max = 1 + static_cast<std::uint32_t>(random.below(30));
    restart();
    for (partition_id partition = 0; partition < partitions.size(); ++partition)
      for (std::uint32_t offset = 0; offset < records_per_partition; ++offset) {
        const auto sku = std::to_string(2 * partition + random.below(2));
        const std::uint32_t quantity = one_in(10) ? rejected_quantity : 100 + offset;
        partitions[partition].log.push_back(receipt_record({partition, offset}, sku, quantity));
        if (quantity != rejected_quantity) expected[sku].push_back(quantity);
      }
  }

  bool one_in(std::uint64_t count) { return random.below(count) == 0; }

  void fetch() {
    const auto partition = random.below(partitions.size());
    auto& source = partitions[partition];
    if (one_in(30)) {
      if (one_in(2)) in->revoke(partition);
      source.fetched = source.committed;
    }
    if (one_in(100)) {
      restart();
      for (auto& each : partitions) each.fetched = each.committed;
    }
    for (auto count = random.below(in->room() + 1); count > 0 && source.fetched < source.log.size(); --count)
      in->add(source.log[source.fetched++]);
  }

  void run_shards() {
    if (one_in(20)) shards.chains.clear();
    const error unknown{error_kind::timeout, "deadline_passed", "the outcome is unknown"};
    for (auto& held : std::exchange(shards.held, {})) {
      if (one_in(10)) {
        shards.held.push_back(std::move(held));  // later ones overtake it
        continue;
      }
      const auto outcome = one_in(20) ? failure(unknown) : shards.execute(held.request);
      held.respond(one_in(20) ? failure(unknown) : outcome);
    }
  }

  void acknowledge() {
    now = now + std::chrono::milliseconds{random.below(200)};
    const auto done = turn();
    for (const auto& letter : done.dead_letters) {
      REQUIRE(letter.reason.code == "unlucky");
      stored_dead_letters.insert(letter.original.source_id);
      in->dead_letter_stored(letter.original.at);
    }
    for (const auto at : done.acknowledgeable) {
      auto& source = partitions[at.partition];
      for (; std::cmp_less_equal(source.committed, at.offset); ++source.committed)
        REQUIRE(is_finished(source.log[source.committed]));
      in->confirm(at);
    }
  }

  bool is_finished(const record& sent) {
    const auto quantity = 100 + static_cast<std::uint32_t>(sent.at.offset);
    return stored_dead_letters.contains(sent.source_id) ||
           std::ranges::count(shards.applied[sent.key.substr(sent.key.find('/') + 1)], quantity) > 0;
  }

  [[nodiscard]] bool is_complete() const {
    return std::ranges::all_of(partitions, [](const auto& source) { return source.committed == source.log.size(); });
  }
};

TEST_CASE("consumer: under faults, each record is applied once and in order before it is acknowledged") {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    CAPTURE(seed);
    faulty_run run(seed);
    for (int step = 0; step < 20'000 && !run.is_complete(); ++step) {
      run.fetch();
      run.run_shards();
      run.acknowledge();
    }
    REQUIRE(run.is_complete());
    REQUIRE(run.shards.applied == run.expected);
  }
}

}  // namespace
}  // namespace bv::connector::inbound
