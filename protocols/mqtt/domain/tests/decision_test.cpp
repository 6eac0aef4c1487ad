// covers: protocols/mqtt/domain/rules/*.cpp protocols/mqtt/domain/views/row_models.cpp
#include "protocols/mqtt/domain/tests/partition_fixture.hpp"

#include "runtime/random.hpp"

namespace bv::mqtt {
namespace {

using namespace std::chrono_literals;
using payloads = std::vector<std::string>;

std::uint32_t noticed(const partition_fixture& f, broker::notice_kind kind) {
  std::uint32_t count = 0;
  for (const auto& notice : f.notices) count += notice.kind == kind ? notice.count : 0;
  return count;
}

TEST_CASE("broker rows: a parked session takes no memory, and gets only its own messages, each once") {
  partition_fixture f;
  f.add_parked("a", {"a/#", "+/x"});
  CHECK(f.copy.used_bytes() == 0);
  const auto rows_before = f.rows.all();
  f.publish("other/y", "unrelated");
  CHECK(f.rows.all() == rows_before);
  for (const auto* const topic : {"a/1", "a/x", "b/x"}) f.publish(topic, topic);
  CHECK(f.drain("a") == payloads{"a/1", "a/x", "b/x"});
  CHECK(f.count_rows('m') == 0);
}

TEST_CASE("broker rows: a message is stored once for many sessions, and until the last has taken it") {
  partition_fixture f;
  for (const auto* const client : {"a", "b"}) f.add_parked(client, {"all"});
  f.add_parked("c", {"#"});
  const bytes large(2000, 'x');
  f.publish("all", large);
  CHECK(f.count_rows('m') == 2);
  CHECK(f.count_rows('b') == 1);
  for (const auto* const client : {"a", "b", "c"}) CHECK(f.drain(client) == payloads{large});
  CHECK(f.count_rows('m') + f.count_rows('b') + f.count_rows('c') == 0);
  CHECK(f.copy.rows()->queued_bytes == 0);
}

TEST_CASE("broker rows: a full queue drops its oldest messages, reports them, and keeps its session and the others") {
  partition_fixture f;
  f.queue_bytes = 3 * 140;
  f.add_parked("a", {"a"});
  f.add_parked("b", {"b"});
  f.publish("b", "b");
  for (int number = 0; number < 5; ++number) f.publish("a", std::to_string(number));
  CHECK(noticed(f, broker::notice_kind::queue_full) == 2);
  CHECK(f.drain("a") == payloads{"2", "3", "4"});
  CHECK(f.drain("b") == payloads{"b"});
}

TEST_CASE("broker rows: the queues of a principal with a quota share one limit") {
  partition_fixture f;
  f.queue_bytes = 3 * 140;
  f.add_parked("a", {"a", "b"}, "ada");
  for (const auto* const topic : {"a", "a", "b", "b"}) f.publish(topic, topic);
  CHECK(f.drain("a") == payloads{"a", "a", "b"});
  CHECK(f.count_rows('u') == 0);
}

TEST_CASE("broker rows: expired and old messages leave a queue, and the others stay") {
  partition_fixture f;
  f.queue_age_s = 100;
  f.add_parked("a", {"a"});
  f.publish("a", "expires", 5);
  f.publish("a", "old");
  f.wait(90s);
  f.publish("a", "valid");
  CHECK(f.count_rows('m') == 2);
  f.wait(20s);
  CHECK(f.drain("a") == payloads{"valid"});
  CHECK(noticed(f, broker::notice_kind::expired) == 1);
  CHECK(noticed(f, broker::notice_kind::queue_age) == 1);
}

TEST_CASE("broker rows: expired messages free their space on time, so they displace no valid one") {
  partition_fixture f;
  f.queue_bytes = 8000;
  f.add_parked("a", {"a"});
  f.add_parked("b", {"#"});
  f.publish("a", "expires first", 5);
  f.publish("a", "valid");
  for (int round = 0; round < 5; ++round) {
    for (int count = 0; count < 3; ++count) f.publish("a", bytes(2000, 'x'), 5);
    f.wait(7s);
    CHECK(f.count_rows('b') == 0);
  }
  f.publish("a", "not yet expired", 100);
  CHECK(noticed(f, broker::notice_kind::expired) == 2 * 16);
  for (const auto* const client : {"a", "b"}) CHECK(f.drain(client) == payloads{"valid", "not yet expired"});
  CHECK(noticed(f, broker::notice_kind::queue_full) + noticed(f, broker::notice_kind::queue_age) == 0);
  CHECK(f.count_rows('m') + f.count_rows('d') == 0);
  CHECK(f.copy.rows()->queued_bytes == 0);
}

TEST_CASE("broker rows: a stored queue keeps the messages of a subscription that ends or gets QoS 0") {
  partition_fixture f;
  f.add_parked("a", {"t"});
  f.add_parked("b", {"t"});
  payloads expected;
  for (int number = 0; number < 40; ++number) f.publish("t", expected.emplace_back(std::to_string(number)));
  f.connect("a");
  SUBCASE("unsubscribed") { f.act("a", broker::remove_subscription{"t"}); }
  SUBCASE("QoS 0") { f.act("a", broker::add_subscription{{"t", 0}, 2}); }
  f.publish("t", "not subscribed");
  f.act("a", broker::add_subscription{{"t", 1}, 2});
  f.publish("t", expected.emplace_back("subscribed again"));
  CHECK(f.drain("b").size() == 42);
  CHECK(f.drain("a") == payloads(expected.begin() + 16, expected.end()));  // the first connection has fetched 16
  CHECK(f.count_rows('m') == 0);
  CHECK(f.copy.rows()->readers == 0);
}

TEST_CASE("broker rows: a message that is larger than a queue displaces no other") {
  partition_fixture f;
  f.queue_bytes = 1024;
  f.add_parked("a", {"a"});
  for (const auto& payload : {bytes("small"), bytes(2000, 'x')}) f.publish("a", payload);
  CHECK(f.drain("a") == payloads{"small"});
  CHECK(noticed(f, broker::notice_kind::queue_full) == 1);
}

TEST_CASE("broker rows: a parked session publishes its delayed will, and leaves no row when it expires") {
  partition_fixture f;
  f.connect("a", "ada", broker::will{{"status", "gone"}, 60});
  f.act("a", broker::add_subscription{{"a", 1}, 2});
  f.park("a");
  for (int count = 0; count < 12; ++count) f.publish("a", bytes(400'000, 'x'));  // more than one step removes
  f.published.clear();
  f.wait(59s);
  CHECK(f.published.empty());
  f.wait(2s);
  CHECK(f.published == payloads{"gone"});
  CHECK(f.copy.rows()->sessions == 1);
  CHECK(f.partitions_for("a") == 1);
  f.wait(600s);
  CHECK(f.rows.all().size() == 2);  // the progress and the shapes
  CHECK(f.partitions_for("a") == 0);
}

TEST_CASE("broker rows: a full partition rejects new sessions, and still admits a parked one") {
  partition_fixture f;
  f.state_bytes_max = 8000;
  f.add_parked("known", {"a"});
  int accepted = 0;
  while (accepted < 100 && f.connect(std::to_string(accepted)).opened) ++accepted;
  CHECK(accepted < 100);
  CHECK(f.connect("known").resumed);
}

TEST_CASE("broker rows: parked sessions count towards their principal's quota") {
  partition_fixture f;
  int accepted = 0;
  for (; accepted < 1000 && f.connect(std::to_string(accepted), "ada").opened; ++accepted)
    f.park(std::to_string(accepted));
  CHECK(accepted < 500);
  CHECK(f.connect("0", "ada").resumed);
  CHECK(f.connect("other", "bob").opened);
}

TEST_CASE("broker rows: beyond the quota, a message is delivered, and the retained one before it is removed") {
  partition_fixture f;
  f.connect("a", "ada");
  const auto retain = [&](std::size_t size, bool strict) {
    return f.act("a", broker::send{{"lamp", bytes(size, 'x'), {}, 1, true}, 0, strict});
  };
  CHECK(retain(10, false) == reason::success);
  CHECK(retain(quota_bytes_limit, true) == reason::quota_exceeded);
  CHECK(f.count_rows('r') == 1);
  CHECK(retain(quota_bytes_limit, false) == reason::success);
  CHECK(f.published.size() == 2);
  CHECK(f.count_rows('r') == 0);
  CHECK(noticed(f, broker::notice_kind::not_retained) == 1);
}

TEST_CASE("broker rows: a retained message expires, unless it was replaced") {
  partition_fixture f;
  for (const auto* const topic : {"a", "b"}) f.batch({{0, 0, broker::send{{topic, "old", {}, 1, true, 5}}}});
  f.batch({{0, 0, broker::send{{"b", "new", {}, 1, true}}}});
  f.wait(6s);
  CHECK(f.count_rows('r') == 1);
  CHECK(f.count_rows('d') == 0);
}

TEST_CASE("broker rows: decisions see their own changes, and after a reload they wait for the read model") {
  partition_fixture f;
  f.lags = true;
  f.add_parked("a", {"a"});
  f.publish("a", "1");
  f.reload();
  CHECK(f.try_batch({}).error().code == "overloaded");
  f.catch_up();
  f.publish("a", "2");
  CHECK(f.drain("a") == payloads{"1", "2"});
}

TEST_CASE("broker rows: a batch that changes many rows is cut") {
  partition_fixture f;
  const broker::operation large{0, 0, broker::send{{"t", bytes(900'000, 'x'), {}, 1, true}}};
  CHECK(f.try_batch(std::vector(8, large)).value() < 8);
}

TEST_CASE("broker rows: after a sweep, the later events give the same rows, also to a read model that missed some") {
  partition_fixture f;
  for (int client = 0; client < 4; ++client) f.add_parked(std::to_string(client), {"t" + std::to_string(client)});
  for (int client = 0; client < 4; ++client) f.publish("t" + std::to_string(client), bytes(400'000, 'x'));
  f.add_parked("gone", {"a/shape/+/of/its/own"});
  REQUIRE(f.execute(broker::remove_session{"gone"}));
  test::memory_rows rows, routes;
  SUBCASE("a rebuild") {}
  SUBCASE("a node that was down") { f.apply_to(rows, routes, 0, f.log.size()); }
  REQUIRE(f.execute(broker::remove_session{"0"}));
  const auto before = f.log.size();
  REQUIRE(f.execute(broker::start_sweep{}));
  CHECK(f.needs_events_after() == 0);
  f.drain("3");
  f.wait(1s), f.wait(1s), f.wait(1s);
  REQUIRE(f.needs_events_after() == before);
  f.apply_to(rows, routes, before, f.log.size());
  CHECK(rows.all() == f.rows.all());
  CHECK(routes.all() == f.routes.all());
}

TEST_CASE("broker rows: the state of an earlier release is converted once the cluster has the feature level") {
  partition_fixture f;
  f.feature_level = runtime::level_after_0_2;
  f.connect("a");
  f.act("a", broker::add_subscription{{"a", 1}, 2});
  for (int topic = 0; topic < 4; ++topic)
    f.batch({{0, 0, broker::send{{std::to_string(topic), bytes(400'000, 'x'), {}, 1, true}}}});
  CHECK(f.rows.all().empty());
  CHECK(f.execute(broker::set_partitions{2}).error().code == "cluster_upgrading");
  f.feature_level = runtime::level_after_0_3;
  f.batch({{0, 0, broker::send{{"3", "newer", {}, 1, true}}}});
  CHECK(f.act("a", broker::divert{}) == reason::server_busy);
  f.wait(1s);
  CHECK(f.copy.retained().empty());
  CHECK(f.count_rows('r') == 4);
  CHECK(f.rows.all().at("default/main/r3").size() < 1000);
  CHECK(f.partitions_for("a") == 1);
  f.park("a");
  f.publish("a", "queued");
  CHECK(f.drain("a") == payloads{"queued"});
}

TEST_CASE("broker partitions: a relayed message is taken once") {
  partition_fixture f(3);
  f.add_parked("a", {"a"});
  CHECK(f.partitions_for("a") == 0b1000);
  const auto relayed = [](std::uint64_t number) {
    return broker::sequenced{
        {"a", std::to_string(number), {}, 1}, first_number_of(1) + number, timestamp{1'000'000'000}};
  };
  REQUIRE(f.execute(broker::relay{{relayed(1), relayed(2)}}));
  REQUIRE(f.execute(broker::relay{{relayed(2), relayed(5)}}));
  CHECK(f.drain("a") == payloads{"1", "2", "5"});
}

TEST_CASE("broker partitions: a session stays in its partition until it ends, and an older layout creates none") {
  partition_fixture f;
  f.add_parked("a", {"a"});
  REQUIRE(f.execute(broker::set_partitions{4}));
  CHECK(f.execute(broker::set_partitions{2}).error().code == "partitions_lowered");
  CHECK(f.copy.earlier_partitions() == std::vector<std::uint16_t>{1});
  CHECK(f.connect("b").code == reason::server_moved);
  broker::open request{
      .client_id = "a", .expiry_seconds = 600, .receive_max = 1, .partitions = 4, .resumes_only = true};
  CHECK(f.open(request).resumed);
  request.clean_start = true;
  CHECK(f.open(request).code == reason::use_another_server);
  CHECK(f.copy.sessions().empty());

  partition_fixture other(1);
  CHECK(other.open(request).code == reason::use_another_server);
  CHECK(other.open({.client_id = "a", .partitions = 2}).code == reason::server_moved);
}

TEST_CASE("broker rows: random sessions get exactly the messages that matched while they were parked") {
  const std::vector<std::string> filters{"a/#", "+/x", "a/x", "#", "b/y"}, topics{"a/x", "a/y", "b/x", "b/y"};
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    CAPTURE(seed);
    runtime::random_source random(seed);
    partition_fixture f;
    std::map<std::string, std::pair<std::vector<std::string>, payloads>> expected;  // by client: filters and queue
    for (int step = 0; step < 250; ++step) {
      f.lags = random.below(4) > 0;
      const auto client = std::to_string(random.below(5));
      if (!expected.contains(client)) {
        f.add_parked(client, expected[client].first = {filters[random.below(5)], filters[random.below(5)]});
      } else if (random.below(12) == 0) {
        REQUIRE(f.drain(client) == expected.extract(client).mapped().second);
        REQUIRE(f.execute(broker::remove_session{client}));
      } else {
        const auto& topic = topics[random.below(4)];
        const auto payload = std::to_string(step) + bytes(random.below(2) * 600, ' ');
        f.publish(topic, payload);
        for (auto& [name, wanted] : expected)
          if (matches(wanted.first[0], topic) || matches(wanted.first[1], topic)) wanted.second.push_back(payload);
      }
    }
    for (const auto& [client, wanted] : expected) REQUIRE(f.execute(broker::remove_session{client}));
    f.catch_up();
    CHECK(f.rows.all().size() == 2);
    CHECK(f.copy.rows()->size_bytes == 32 + 1 + f.rows.all().at("default/main/x").size());
  }
}

}  // namespace
}  // namespace bv::mqtt
