// Live streams on nodes whose log and read model lag.
// covers: runtime/read_models/members_projection.cpp
#include "protocols/edge/members/member_index.hpp"

#include <random>

#include "protocols/edge/live/audience.hpp"
#include "tests/protocols/edge/members/club_node.hpp"

namespace bv::edge::club {
namespace {

using versions_by_club = std::map<std::string, std::vector<std::uint64_t>>;

struct subscriber {
  std::string principal, types, entity;
  runtime::log_cursor cursor{std::vector<storage::event_offset>(shards)};
  std::size_t room = SIZE_MAX, calls = 0, signals = 0, connection = 0;
  versions_by_club received;
  std::string ended;
  std::shared_ptr<seat> stream;
  audience* served_by = nullptr;
};

std::string club_line(const told_event& event) {
  return std::to_string(event.logged.version) + ' ' + std::string(event.logged.entity.id()) + ' ' +
         to_text(event.after);
}

class club_listener final : public listener {
 public:
  explicit club_listener(subscriber& client) : client_(client), connection_(++client.connection) {}
  const event_format& format() const override { return format_by<club_line>(); }
  bool offer(std::string_view line) override {
    if (gone() || client_.room == 0) return false;
    --client_.room;
    const auto first = line.find(' '), last = line.rfind(' ');
    client_.received[std::string(line.substr(first + 1, last - first - 1))].push_back(std::stoull(std::string(line)));
    client_.cursor = runtime::parse_cursor(line.substr(last + 1)).value();
    return true;
  }
  void still_at(const runtime::log_cursor& cursor) override {
    if (!gone()) client_.cursor = cursor;
  }
  void signal(std::string_view /*json*/) override { ++client_.signals; }
  void end(const error& why) override { client_.ended = why.code; }
  bool gone() const override { return ++client_.calls, connection_ != client_.connection; }

 private:
  subscriber& client_;
  const std::size_t connection_;
};

struct streaming_node {
  explicit streaming_node(journal& cluster) : log(cluster) {}

  /// A stream of one entity is admitted as of the node's last event.
  void connect(subscriber& client) {
    if (client.stream) client.served_by->stir(client.stream);
    client.served_by = &streams;
    client.stream = std::make_shared<seat>();
    client.stream->to = std::make_unique<club_listener>(client);
    client.stream->at = client.cursor;
    auto& filter = client.stream->filter = event_filter::parse(client.types, client.entity, log.book).value();
    if (const auto& entity = filter.entity())
      filter.restrict_to({*entity, client.principal, log.end(runtime::shard_of(*entity, shards))});
    else
      filter.restrict_to({"default", client.principal, contracts()});
    streams.add(client.stream);
  }
  bool turn() { return streams.turn({ends_of(log), ends_of(log)}); }
  void settle() {
    log.receive_all();
    for (int turns = 0; turn(); ++turns) REQUIRE(turns < 1000);
  }

  node log;
  const event_source source{log, log, log.book, "n1", {}, &log.members};
  audience streams{source};
};

void give_room(subscriber& client, std::size_t room) {
  client.room = room;
  if (!client.stream->level) client.served_by->stir(client.stream);
}

/// Writes random events, and notes which of them each subscriber is owed.
struct club_writer {
  void write(std::mt19937& random, const std::vector<subscriber>& clients) {
    const auto id = std::to_string(random() % 5);
    const auto before = members[id];
    const bool says = random() % 2 == 0;
    if (says) {
      cluster.say(key(id));
    } else {
      const auto name = [&] { return random() % 2 == 0 ? clients[random() % clients.size()].principal : ""; };
      const auto added = name(), removed = name();
      cluster.change(key(id), added, removed);
      members[id].insert(added);
      members[id].erase(removed);
    }
    for (std::size_t i = 0; i < clients.size(); ++i)
      if ((before.contains(clients[i].principal) || members[id].contains(clients[i].principal)) &&
          (says || clients[i].types == "club"))
        owed[i][id].push_back(cluster.versions[key(id)]);
  }

  journal cluster;
  std::map<std::string, std::set<std::string>> members;
  std::map<std::size_t, versions_by_club> owed;
};

}  // namespace

TEST_CASE("member streams: a subscriber gets exactly its events, however it, the nodes and the read models lag") {
  for (unsigned seed = 1; seed <= 150; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    club_writer writer;
    std::vector<subscriber> clients{{"ada", "club"}, {"ada", "club.said"}, {"bob", "club"}, {"cy", "club.said"}};
    std::array<streaming_node, 2> nodes{streaming_node(writer.cluster), streaming_node(writer.cluster)};
    for (auto& client : clients) nodes[0].connect(client);
    for (int step = 0; step < 400; ++step) {
      auto& client = clients[random() % clients.size()];
      auto& host = nodes.at(random() % nodes.size());
      const auto shard = static_cast<std::uint16_t>(random() % shards);
      const auto action = random() % 16;
      if (action < 4) writer.write(random, clients);
      if (action >= 4 && action < 8) host.log.receive(shard, random() % 12);
      if (action == 8) host.log.project(shard, random() % 12);
      if (action == 9) give_room(client, random() % 2 == 0 ? random() % 3 : SIZE_MAX);
      if (action == 10) host.connect(client);
      if (action == 11) host.streams.greet_the_quiet();
      if (action > 11) host.turn();
    }
    for (auto& client : clients) give_room(client, SIZE_MAX);
    for (auto& host : nodes) host.settle();
    for (std::size_t i = 0; i < clients.size(); ++i) REQUIRE(clients[i].received == writer.owed[i]);
  }
}

TEST_CASE("member streams: a stream of one entity ends right after the removal, also if its subscriber was slow") {
  journal cluster;
  streaming_node host(cluster);
  cluster.change(key("tea"), "ada");
  host.settle();
  std::vector<subscriber> clients{{"ada", "", "club/tea"}, {"ada", "", "club/tea"}, {"ada", "club.said", "club/tea"}};
  for (auto& client : clients) host.connect(client);
  host.settle();
  clients[1].room = 0;
  cluster.say(key("tea"));
  cluster.change(key("tea"), "", "ada");
  cluster.say(key("tea"));
  cluster.change(key("tea"), "ada");
  host.settle();
  CHECK(clients[1].ended.empty());
  give_room(clients[1], SIZE_MAX);
  host.settle();
  CHECK(clients[0].received["tea"] == std::vector<std::uint64_t>{1, 2, 3});
  CHECK(clients[1].received["tea"] == std::vector<std::uint64_t>{1, 2, 3});
  CHECK(clients[2].received["tea"] == std::vector<std::uint64_t>{2});
  for (const auto& client : clients) CHECK(client.ended == "membership_ended");
  CHECK(host.streams.size() == 0);
}

TEST_CASE("member streams: an entity that becomes private ends the streams of non-members only") {
  journal cluster;
  streaming_node host(cluster);
  cluster.open(key("tea"), true);
  cluster.change(key("tea"), "ada");
  host.settle();
  std::vector<subscriber> clients{{"ada", "", "club/tea"}, {"bob", "", "club/tea"}, {"bob", "club"}};
  for (auto& client : clients) host.connect(client);
  host.settle();
  cluster.open(key("tea"), false);
  cluster.say(key("tea"));
  host.settle();
  CHECK(clients[0].received["tea"].size() == 4);
  CHECK(clients[0].ended.empty());
  CHECK(clients[1].received["tea"].size() == 3);
  CHECK(clients[1].ended == "membership_ended");
  CHECK(clients[2].received.empty());
}

TEST_CASE("member streams: a cursor from the future does not skip a removal") {
  journal cluster;
  streaming_node host(cluster);
  cluster.change(key("tea"), "ada");
  host.settle();
  std::vector<subscriber> clients{{"ada", "", "club/tea"}, {"ada", "club"}};
  for (auto& client : clients) {
    client.cursor.offsets.assign(shards, storage::event_offset{3});
    host.connect(client);
  }
  host.settle();
  cluster.change(key("tea"), "", "ada");
  for (int i = 0; i < 5; ++i) cluster.say(key("tea"));
  host.settle();
  for (const auto& client : clients) CHECK(client.received.empty());
  CHECK(clients[0].ended == "membership_ended");
}

TEST_CASE("member streams: events and signals reach the current members without a visit to other streams") {
  journal cluster;
  streaming_node host(cluster);
  std::vector<subscriber> clients{{"ada", "club"}, {"bob", "club"}, {"cy", "club"}};
  for (auto& client : clients) host.connect(client);
  host.settle();
  cluster.change(key("tea"), "ada");
  cluster.change(key("tea"), "bob");
  cluster.change(key("tea"), "", "bob");
  host.settle();
  for (auto& client : clients) client.calls = 0;
  cluster.say(key("tea"));
  host.settle();
  host.streams.pass_on({key("tea"), "{}", true});
  CHECK(clients[0].signals == 1);
  for (const auto& other : std::span(clients).subspan(1)) CHECK(other.calls + other.signals == 0);
}

TEST_CASE("member index: a stream does not load the memberships that ended before its cursor") {
  journal cluster;
  streaming_node host(cluster);
  cluster.change(key("tea"), "ada");
  cluster.change(key("old"), "ada");
  cluster.change(key("old"), "", "ada");
  host.settle();
  for (std::uint16_t shard = 0; shard < shards; ++shard) host.log.project(shard, 3);
  subscriber client{"ada", "club", "", ends_of(host.log)};
  host.connect(client);
  host.settle();
  CHECK(client.stream->members->entities() == std::vector{key("tea")});
}

TEST_CASE("member index: a table of other contracts is not used, and streams wait for its rebuild") {
  journal cluster;
  streaming_node host(cluster);
  cluster.change(key("tea"), "ada");
  host.log.table->rebuilding = true;
  subscriber client{"ada", "club"};
  host.connect(client);
  host.settle();
  CHECK(host.log.members.find(key("tea"), "ada").error().code == "read_models_behind");
  host.log.table->put(bytes(runtime::members_projection::revision_key), "7");
  host.log.table->rebuilding = false;
  CHECK(host.log.members.find(key("tea"), "ada").error().code == "read_models_behind");
  CHECK(client.received.empty());
  REQUIRE(host.streams.has_postponed());

  for (std::uint16_t shard = 0; shard < shards; ++shard) host.log.project(shard, 1);
  host.streams.retry_postponed();
  host.settle();
  CHECK(client.received["tea"].size() == 1);
  CHECK(client.ended.empty());
}

TEST_CASE("members: deleting an entity ends its memberships, and a later stream still gets the deleting event") {
  journal cluster;
  cluster.change(key("chess-2"), "ada");
  cluster.change(key("chess"), "ada");
  cluster.say(key("chess"));
  cluster.add(key("chess"), "dissolved");
  streaming_node host(cluster);
  host.log.receive_all();
  for (std::uint16_t shard = 0; shard < shards; ++shard) host.log.project(shard, 4);
  const auto periods_of = [&](std::string_view id) {
    return runtime::membership_periods::decode(
        host.log.table->rows.at(runtime::members_projection::key(key(id), "ada")));
  };
  CHECK_FALSE(periods_of("chess").is_open());
  CHECK(periods_of("chess-2").is_open());
  subscriber client{"ada", "club"};
  host.connect(client);
  host.settle();
  CHECK((client.received["chess"] == std::vector<std::uint64_t>{1, 2, 3}));
}

}  // namespace bv::edge::club
