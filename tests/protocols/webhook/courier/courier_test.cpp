// covers: protocols/connector/delivery/delivery_worker.cpp protocols/connector/delivery/event_source.cpp
// covers: protocols/connector/delivery/lane.cpp protocols/connector/delivery/start_points.cpp
#include "protocols/webhook/courier/courier.hpp"

#include "protocols/connector/delivery/retry_schedule.hpp"
#include "tests/protocols/webhook/courier/courier_world.hpp"

namespace bv::webhook::test {
namespace {

using namespace std::chrono_literals;
using request = courier_world::request;
using id_set = std::multiset<std::string>;

constexpr auto day = 24h;

auto answering(std::uint16_t status, duration retry_after = {}) {
  return [=](const request&) { return outcome{status, retry_after}; };
}

/// A receiver that is down at times, fails by chance and never takes some events, and that watches what it is promised.
struct judging_receiver {
  std::map<std::string, std::string> before;  ///< each event that is owed, and its entity's last one before it
  std::set<std::string> poison, arrived;
  std::map<std::string, std::size_t> failures;
  std::map<std::string, std::string> bodies;
  timestamp down_until;
  unsigned fails_percent = 0;

  outcome answer(const request& one, runtime::random_source& chance) {
    INFO(one.id, " of ", one.entity);
    REQUIRE(before.contains(one.id));
    REQUIRE(bodies.try_emplace(one.id, one.body).first->second == one.body);
    const auto& earlier = before[one.id];
    if (!one.replayed)
      REQUIRE((earlier.empty() || arrived.contains(earlier) || failures[earlier] > connector::retry_delays.size()));
    if (one.at >= down_until && !poison.contains(one.id) && chance.below(100) >= fails_percent) {
      arrived.insert(one.id);
      return {200};
    }
    ++failures[one.id];
    return std::array{outcome{500}, outcome{302}, outcome{0, {}, "timeout"}, outcome{429, 2s}}[chance.below(4)];
  }
};

void play_days(courier_world& world, judging_receiver& far) {
  auto& chance = world.chance;
  const auto entities = 1 + chance.below(300);
  std::map<std::size_t, std::string> last;
  for (int step = 0; step < 150; ++step) {
    for (auto burst = chance.below(chance.below(10) == 0 ? 150 : 5); burst > 0; --burst) {
      const auto entity = chance.below(entities), kind = chance.below(10);
      const auto id = world.happen(entity, kind != 0, kind == 1 ? "acme" : "default");
      if (kind <= 1) continue;
      far.before[id] = std::exchange(last[entity], id);
      if (chance.below(200) == 0) far.poison.insert(id);
    }
    world.pass(duration{chance.below(std::array<duration, 3>{300ms, 10s, 3h}[chance.below(3)].count())});
    const auto mishap = chance.below(40);
    if (mishap < 6) world.crash();
    if (mishap == 6) far.down_until = world.now + std::chrono::hours{chance.below(40)};
    if (mishap == 7) world.tell(endpoint::pause{});
    if (mishap == 8 || mishap == 9) world.tell(endpoint::resume{});
    if (mishap == 10) world.tell(endpoint::replay{.since = std::max(world.now - 1h, world.state.created_at)});
  }
}

}  // namespace

TEST_CASE("courier: a shard whose reads are pending delays no other, and loses nothing") {
  courier_world world;
  world.create();
  world.pass(5s);
  bool is_down = true;
  world.log.is_pending = [&](storage::shard_id shard) { return is_down && shard.value == 0; };
  const auto late = world.happen(0), first = world.happen(1), second = world.happen(2);
  world.pass(1s);
  CHECK(world.ids() == id_set{first, second});
  is_down = false;
  world.pass(1s);
  CHECK(world.ids(2) == id_set{late});
}

TEST_CASE("courier: in a backlog, a shard whose pages must be fetched gets its turn and is not reported") {
  constexpr std::size_t backlog = 12'000;
  courier_world world;
  world.create();
  world.pass(5s);
  world.log.page_events_max = 500;  // more than the receiver takes before a fetched page expires
  timestamp requested_at;
  world.log.is_pending = [&](storage::shard_id shard) {
    if (shard.value != 0) return false;
    if (world.now - requested_at > 2s) requested_at = world.now;
    return world.now == requested_at;
  };
  for (std::size_t i = 0; i < backlog; ++i) world.happen(3 * i + 1);
  world.pass(1s);
  const auto fetched = world.happen(0);
  while (world.requests.size() < backlog - 2'000) world.pass(1s);
  CHECK(world.ids().contains(fetched));
}

TEST_CASE("courier: a new endpoint starts at the same event in a shard that the node does not hold") {
  for (std::size_t older = 0; older < 20; ++older) {
    CAPTURE(older);
    courier_world world;
    world.log.is_pending = [](storage::shard_id) { return false; };
    for (std::size_t i = 0; i < older; ++i) world.happen(0);
    world.now = world.now + 1s;
    const id_set newer{world.happen(0), world.happen(0), world.happen(0)};
    world.create();
    world.pass(5s);
    CHECK(world.ids() == newer);
  }
}

TEST_CASE(
    "courier: through days of outages and crashes each event arrives, in order by entity and the same each time") {
  std::size_t missed = 0;
  for (std::uint64_t seed = 1; seed <= 25; ++seed) {
    CAPTURE(seed);
    courier_world world(seed);
    judging_receiver far{.fails_percent = static_cast<unsigned>(world.chance.below(30))};
    world.receiver = [&](const request& one) { return far.answer(one, world.chance); };
    world.reports_fail_percent = 5;
    for (std::size_t entity = 0; entity < 20; ++entity) world.happen(entity);
    world.pass(1s);
    world.create();
    play_days(world, far);

    far.fails_percent = 0;
    far.down_until = {};
    for (int week = 0; week < 3; ++week) {
      world.tell(endpoint::resume{});
      world.pass(7 * day);
    }
    for (const auto& [id, earlier] : far.before) REQUIRE((far.arrived.contains(id) || world.state.missed.find(id)));
    missed += world.state.missed.size();

    far.poison.clear();
    world.tell(endpoint::resume{});
    world.tell(endpoint::replay{.only_missed = true});
    world.pass(1h);
    CHECK(far.arrived.size() == far.before.size());
    CHECK(world.state.missed.empty());
    CHECK_FALSE(world.state.replay.has_value());
    CHECK(world.rests());
  }
  CHECK(missed > 0);
}

TEST_CASE("courier: a bad event is tried eight times by the schedule, and holds up its entity alone") {
  courier_world world;
  world.create();
  const auto bad = world.happen(1), behind = world.happen(1), other = world.happen(4);
  world.receiver = [&](const request& one) { return outcome{static_cast<std::uint16_t>(one.id == bad ? 500 : 200)}; };
  world.pass(1s);
  CHECK(world.ids() == id_set{bad, other});
  world.pass(10 * day);
  REQUIRE(world.requests.size() == 10);
  CHECK(world.requests.back().id == behind);
  std::erase_if(world.requests, [&](const request& one) { return one.id != bad; });
  const std::array<duration, 7> least{5s, 5min, 30min, 2h, 5h, 10h, 10h};
  for (std::size_t i = 0; i < least.size(); ++i) {
    const auto pause = world.requests[i + 1].at - world.requests[i].at;
    CHECK((pause > least[i] && pause < least[i] * 11 / 10 + 1s));
  }
  CHECK(world.requests.back().at - world.requests.front().at > 27h + 36min);  // by the jitter
  CHECK(world.state.missed.front().id == bad);
  CHECK(world.state.status == endpoint::webhook_status::active);
}

TEST_CASE("courier: Retry-After quiets the whole endpoint, also over a crash, and for ten hours at most") {
  for (const auto& [asked, kept] : {std::pair<duration, duration>{90s, 90s}, {100 * day, 10h}}) {
    courier_world world;
    world.create();
    world.receiver = answering(429, asked);
    world.happen(1);
    world.pass(2s);
    world.crash();
    world.receiver = answering(200);
    world.happen(2);
    world.pass(kept - 3s);
    CHECK(world.requests.size() == 1);
    world.pass(3s);
    CHECK(world.requests.size() == 3);
  }
}

TEST_CASE("courier: after 410 nothing is sent until it is resumed, and then all") {
  courier_world world;
  world.create();
  world.receiver = answering(410);
  const auto first = world.happen(1);
  world.pass(500ms);
  const auto second = world.happen(2);
  world.pass(2 * day);
  CHECK(world.state.disabled_for == "gone");
  CHECK(world.rests());
  world.receiver = answering(200);
  world.tell(endpoint::resume{});
  world.pass(5s);
  CHECK(world.ids() == id_set{first, first, second});
  CHECK(world.count<endpoint::recovered>() == 1);
}

TEST_CASE("courier: a receiver that is back has all within minutes; one that stays away is disabled after five days") {
  for (const duration away : {duration{9h}, duration{6 * day}}) {
    courier_world world;
    world.create();
    world.receiver = answering(0);
    for (std::size_t i = 0; i < 3000; ++i) world.happen(i % 500);
    world.pass(std::min<duration>(away, 5 * day - 1min));
    CHECK(world.state.live.retries.size() == connector::retries_max);
    CHECK(world.count<endpoint::disabled>() == 0);
    world.pass(away - std::min<duration>(away, 5 * day - 1min));
    world.receiver = answering(200);
    world.pass(7min);
    CHECK(world.state.delivered == (away == 9h ? 3000 : 0));
    CHECK(world.state.disabled_for == (away == 9h ? "" : "failing"));
  }
}

TEST_CASE("courier: reports come once a second, however many events there are, and none while there are none") {
  courier_world world;
  world.create();
  for (std::size_t i = 0; i < 800; ++i) world.happen(i);
  world.pass(day);
  CHECK(world.state.delivered == 800);
  CHECK(world.count<endpoint::progressed>() <= 14);  // ten seconds of work
  CHECK(world.rests());
}

TEST_CASE("courier: a replay sends its window, or all behind its cursor, and nothing else") {
  courier_world world;
  world.create();
  std::vector<std::string> all;
  std::vector<timestamp> times;
  std::string cursor;
  for (std::size_t i = 0; i < 60; ++i) {
    if (i == 50) cursor = world.state.live.cursor;
    times.push_back(world.now);
    all.push_back(world.happen(i % 7));
    world.pass(1min);
  }
  world.tell(endpoint::replay{.since = times[13], .before = times[41]});
  world.pass(1min);
  CHECK(world.ids(60) == id_set(all.begin() + 13, all.begin() + 41));
  world.tell(endpoint::replay{.after = cursor});
  world.pass(1min);
  CHECK(world.ids(88) == id_set(all.begin() + 50, all.end()));
}

TEST_CASE("courier: personal fields are opened at each try, and secret and internal ones left out") {
  courier_world world;
  world.create();
  world.receiver = answering(500);
  world.happen(1);
  world.pass(2s);
  world.keys->erased = true;
  world.pass(10s);
  REQUIRE(world.requests.size() == 2);
  CHECK(world.requests[0].body.ends_with(R"("entity":"note/1","version":1,"data":{"text":"Ada","token":""}})"));
  CHECK(world.requests[1].body.ends_with(R"("data":{"text":"","token":""}})"));
}

TEST_CASE("courier: what waits is not sent to who has changed the endpoint and may not hear it") {
  courier_world world;
  world.create();
  world.receiver = answering(500);
  world.happen(1);
  world.pass(2s);
  world.happen(2);
  world.tell(endpoint::change{"https://other.invalid", {"*"}, {}, {}, {"product"}});
  world.pass(day);
  CHECK(world.requests.size() == 1);
  CHECK(world.state.live.retries.empty());
}

TEST_CASE("courier: what retention has dropped is told, and what is kept is sent") {
  for (const bool was_tried : {false, true}) {
    courier_world world;
    world.create();
    world.pass(2s);
    world.receiver = answering(500);
    world.happen(1);
    if (was_tried) world.pass(2s);
    world.tell(endpoint::pause{});
    world.pass(day);
    world.log.kept_since = world.now;
    const auto kept = world.happen(1);
    world.receiver = answering(200);
    world.tell(endpoint::resume{});
    world.pass(1min);
    CHECK(world.ids(was_tried) == id_set{kept});
    CHECK(world.count<endpoint::events_lost>() == 1);
  }
}

TEST_CASE("courier: a replay of dead letters sends only those that are selected and not discarded") {
  courier_world world;
  world.create();
  world.receiver = answering(500);
  const std::vector missed{world.happen(1), world.happen(2), world.happen(3)};
  world.pass(2 * day);
  REQUIRE(world.state.missed.size() == 3);
  world.receiver = answering(200);
  const auto attempts = world.requests.size();
  world.tell(endpoint::replay_dead_letters{std::vector{missed[1]}});
  world.pass(1min);
  CHECK(world.ids(attempts) == id_set{missed[1]});
  world.tell(endpoint::discard_dead_letters{std::vector{missed[0]}});
  world.tell(endpoint::replay_dead_letters{});
  world.pass(1min);
  CHECK(world.ids(attempts + 1) == id_set{missed[2]});
  CHECK(world.state.missed.empty());
}

TEST_CASE("courier: a new endpoint is not told of what was dropped before it was made") {
  courier_world world;
  world.happen(1);
  world.pass(day);
  world.log.kept_since = world.now;
  const auto first = world.happen(1);
  world.create();
  world.pass(1min);
  CHECK(world.ids() == id_set{first});
  CHECK(world.count<endpoint::events_lost>() == 0);
}

}  // namespace bv::webhook::test
