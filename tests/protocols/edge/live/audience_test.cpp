#include "protocols/edge/live/audience.hpp"

#include <doctest/doctest.h>

#include <random>
#include <set>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "runtime/shard_of.hpp"

namespace bv::edge::test {
namespace {

namespace cart = commerce::cart;
using runtime::log_cursor;

/// A log of carts that are cleared or expire, with pages of three events.
class small_log final : public runtime::event_log, public runtime::gateway {
 public:
  static constexpr std::uint16_t shards = 3;

  static storage::shard_id shard_of(unsigned owner) {
    return runtime::shard_of(entity_key::trusted(entity_key::default_tenant, "cart", std::to_string(owner)), shards);
  }

  void add(unsigned owner, bool expired) {
    const auto shard = is_pending ? shard_of(owner) : storage::shard_id{static_cast<std::uint16_t>(owner % shards)};
    const timestamp now{std::ssize(all) + 1};
    const auto event = expired ? cart::event(cart::expired{now}) : cart::event(cart::cleared{now});
    all.push_back({shard, storage::event_offset{end(shard).value + 1},
                   entity_key::trusted(entity_key::default_tenant, "cart", std::to_string(owner)), 1,
                   static_cast<std::uint16_t>(event.index()), cart::contract::encode(event),
                   now + std::chrono::seconds{shard.value}});  // the leaders' clocks differ
    all.back().stamp = now;
    logs_[shard.value].push_back(all.back());
  }

  result<runtime::event_page> read(storage::shard_id shard, storage::event_offset after, std::size_t,
                                   std::span<const runtime::event_interest> wanted) override {
    ++reads;
    read_shards.emplace(shard, !wanted.empty());
    if (is_pending && is_pending(shard)) return failure(error_kind::unavailable, "log_pending", "it is on its way");
    if (others_dropped && wanted.empty()) return failure(error_kind::not_found, "offset_dropped", "gone");
    runtime::event_page page{.through = after};
    while (page.through < end(shard) && page.through.value < after.value + 3) {
      const auto& one = logs_[shard.value][page.through.value++];
      if (wanted.empty() || wanted[0].ordinals.empty() || wanted[0].ordinals[0] == one.ordinal)
        page.events.push_back(one);
    }
    return page;
  }
  storage::event_offset end(storage::shard_id shard) const override {
    return storage::event_offset{logs_[shard.value].size()};
  }
  std::uint16_t shard_count() const override { return shards; }
  bool holds(storage::shard_id) const override { return !is_pending; }
  result<std::vector<runtime::logged_event>> history(const entity_key&, std::uint64_t, std::size_t) override {
    return {};
  }
  std::shared_ptr<void> follow(growth_handler) override { return {}; }
  void ask(runtime::command_request, runtime::receipt_handler) override {}
  void view(runtime::view_request, runtime::view_handler) override {}
  void when_current(timestamp, std::function<void(result<void>)>) override {}

  std::vector<runtime::logged_event> all;
  std::size_t reads = 0;
  std::set<std::pair<storage::shard_id, bool>> read_shards;  ///< and whether the read named its interests
  /// If set, the node holds no shard, and this is asked before each read.
  std::function<bool(storage::shard_id)> is_pending;
  bool others_dropped = false;  ///< retention has taken events that are no carts'

 private:
  std::array<std::vector<runtime::logged_event>, shards> logs_;
};

/// What a client has heard, over all its connections.
struct hearer {
  std::string type, entity;
  log_cursor last;
  std::size_t room = SIZE_MAX, calls = 0;
  std::vector<std::string> envelopes;
  std::string ended;
  int connection = 0;
  std::shared_ptr<seat> sits;
};

std::size_t rendered = 0;

std::string counted(const told_event& event) {
  ++rendered;
  return to_text(event.after).append(event.envelope);
}

class ear final : public listener {
 public:
  explicit ear(hearer& of) : of_(of), connection_(++of.connection) {}
  const event_format& format() const override { return format_by<counted>(); }
  bool offer(std::string_view event) override {
    if (gone() || of_.room == 0) return false;
    --of_.room;
    of_.last = runtime::parse_cursor(event.substr(0, event.find('{'))).value();
    of_.envelopes.emplace_back(event.substr(event.find('{')));
    return true;
  }
  void still_at(const log_cursor& at) override {
    if (!gone()) of_.last = at;
  }
  void end(const error& why) override { of_.ended = why.code; }
  bool gone() const override { return ++of_.calls, connection_ != of_.connection; }

 private:
  hearer& of_;
  const int connection_;
};

struct hall {
  small_log log;
  const contract_book contracts{{&cart::contract::reflection()}};
  const event_source source{log, log, contracts, "n1"};
  std::deque<hearer> people;
  audience all{source};

  hearer& enter(std::string type = "", std::string entity = "") {
    connect(people.emplace_back(hearer{std::move(type), std::move(entity), ends_of(log)}));
    return people.back();
  }
  void connect(hearer& one) {
    if (one.sits) all.stir(one.sits);
    one.sits = std::make_shared<seat>();
    one.sits->to = std::make_unique<ear>(one);
    one.sits->filter = event_filter::parse(one.type, one.entity, contracts).value();
    one.sits->at = one.last;
    all.add(one.sits);
  }
  void give_room(hearer& one, std::size_t room) {
    one.room = room;
    if (!one.sits->level) all.stir(one.sits);
  }
  void settle() {
    for (int turns = 0; all.turn({ends_of(log), ends_of(log)}); ++turns) REQUIRE(turns < 1000);
  }
  std::vector<std::string> owed_to(const hearer& one, std::size_t first) const {
    std::vector<std::string> envelopes;
    for (const auto& event : std::span(log.all).subspan(first))
      if ((one.entity.empty() || one.entity == event.entity.type_and_id()) &&
          (one.type.empty() || event.ordinal == cart::event(cart::expired{}).index()))
        envelopes.push_back(envelope_of(source, event, schema::instants::milliseconds).value());
    return envelopes;
  }
};

}  // namespace

TEST_CASE("audience: whoever is slow, comes late or comes back hears each event once, in order") {
  for (unsigned seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    std::mt19937 draw(seed);
    hall here;
    bool is_flaky = seed > 100;
    if (is_flaky) here.log.is_pending = [&](storage::shard_id) { return is_flaky && draw() % 4 == 0; };
    here.enter("", is_flaky ? "cart/2" : "");
    std::vector<std::size_t> came_at{0};
    log_horizon known{ends_of(here.log), ends_of(here.log)};
    for (int step = 0; step < 200; ++step) {
      auto& one = here.people[draw() % here.people.size()];
      switch (draw() % 8) {
        case 0:
          for (auto count = draw() % 12; count > 0; --count) here.log.add(draw() % 5, draw() % 4 == 0);
          break;
        case 1:
          if (came_at.size() == 8) break;
          here.enter(draw() % 2 ? "*expired*" : "", draw() % 2 ? "cart/1" : "");
          came_at.push_back(here.log.all.size());
          break;
        case 2: here.give_room(one, draw() % 3 ? draw() % 4 : SIZE_MAX); break;
        case 3: here.connect(one); break;
        case 4: here.all.greet_the_quiet(); break;
        case 5: known = {known.seen, ends_of(here.log)}; break;
        default:
          here.all.retry_postponed();
          here.all.turn(known);
          if (here.all.is_head_waiting() && draw() % 4 == 0) here.all.release_head();
      }
    }
    is_flaky = false;
    here.all.retry_postponed();
    for (auto& one : here.people) here.give_room(one, SIZE_MAX);
    here.settle();
    REQUIRE(here.all.size() == here.people.size());
    for (std::size_t i = 0; i < came_at.size(); ++i)
      REQUIRE(here.people[i].envelopes == here.owed_to(here.people[i], came_at[i]));
  }
}

TEST_CASE("audience: an event is read and rendered once, and who does not want it is not looked at") {
  hall here;
  for (int i = 0; i < 300; ++i) here.enter();
  auto& idle = here.enter("", "cart/2");
  here.settle();
  rendered = idle.calls = 0;
  here.log.add(1, false);
  here.settle();
  CHECK(here.people[299].envelopes.size() == 1);
  CHECK(rendered == 1);
  CHECK(here.log.reads == 1);
  CHECK(idle.calls == 0);
}

TEST_CASE("audience: of other nodes' shards, it reads only what its listeners want") {
  hall here;
  here.log.is_pending = [](storage::shard_id) { return false; };
  const auto& listener = here.enter("", "cart/1");
  here.settle();
  for (unsigned owner = 0; owner < 20; ++owner) here.log.add(owner, false);
  here.settle();
  CHECK(listener.envelopes.size() == 1);
  CHECK((here.log.read_shards == std::set{std::pair{small_log::shard_of(1), true}}));
}

TEST_CASE("audience: a shard that is unavailable stalls only the listeners that need it, and ends none") {
  hall here;
  bool is_down = true;
  here.log.is_pending = [&](storage::shard_id shard) { return is_down && shard == small_log::shard_of(0); };
  unsigned other = 1;
  while (small_log::shard_of(other) == small_log::shard_of(0)) ++other;
  const auto& of_all = here.enter();
  const auto& unrelated = here.enter("", "cart/" + std::to_string(other));
  here.settle();
  here.log.add(0, false);
  here.log.add(other, false);
  here.settle();
  REQUIRE(here.all.is_head_waiting());
  here.all.release_head();
  here.settle();
  CHECK(unrelated.envelopes.size() == 1);
  CHECK(of_all.envelopes.empty());
  is_down = false;
  here.all.retry_postponed();
  here.settle();
  CHECK(of_all.envelopes == here.owed_to(of_all, 0));
}

TEST_CASE("audience: heartbeats leave in batches, and the next round completes the previous one") {
  hall here;
  constexpr auto batch = audience::heartbeats_per_batch;
  for (std::size_t i = 0; i < 3 * batch + 1; ++i) here.enter("", "cart/2");
  here.log.add(1, false);
  here.settle();
  const auto informed = [&] {
    return static_cast<std::size_t>(std::ranges::count(here.people, ends_of(here.log), &hearer::last));
  };
  here.all.greet_the_quiet();
  CHECK(informed() == 0);
  here.all.greet_the_quiet();
  CHECK(informed() == batch);
  here.all.send_heartbeats();
  CHECK(informed() == 2 * batch);
  CHECK(here.all.has_heartbeats());
  here.all.greet_the_quiet();
  CHECK(informed() == here.people.size());
  CHECK_FALSE(here.all.has_heartbeats());
}

TEST_CASE("audience: who is far behind reads a part in each turn") {
  hall here;
  const auto& late = here.enter("*expired*");
  for (int i = 0; i < 300; ++i) here.log.add(1, i == 299);
  CHECK(here.all.turn({ends_of(here.log), ends_of(here.log)}));
  CHECK(here.log.reads < 20);
  here.settle();
  CHECK(late.envelopes.size() == 1);
}

TEST_CASE("audience: only who wanted what retention has taken is ended, and told so") {
  hall here;
  const auto &of_all = here.enter(), &of_one = here.enter("", "cart/1");
  here.settle();
  here.log.add(1, false);
  here.log.others_dropped = true;
  here.settle();
  CHECK(of_all.ended == "offset_dropped");
  CHECK(of_one.envelopes.size() == 1);
  CHECK(here.all.size() == 1);
}

}  // namespace bv::edge::test
