// covers: protocols/websocket/messages.cpp
// covers: protocols/websocket/subscription.cpp
#include "protocols/websocket/session.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <future>
#include <set>

#include "tests/protocols/rest/coupon_fixture.hpp"
#include "tests/protocols/websocket/socket_client.hpp"

namespace bv::websocket::test {
namespace {

namespace json = boost::json;
using rest::test::coupon_server;
using namespace std::chrono_literals;

class speaker : public socket_client {
 public:
  explicit speaker(const coupon_server& s, std::string_view fields = "X-User-Id: ann\r\n", int receive_buffer = 0)
      : socket_client(s.http->port(), fields, {}, receive_buffer) {
    if (!fields.empty()) REQUIRE(next().at("type") == "welcome");
  }
  json::object next() { return json::parse(next_frame().payload).as_object(); }
  json::object say(std::string_view message) { return send(frame(fin | text, message)), next(); }
  /// "code path"
  std::string refusal_of(std::string_view message) { return problem_in(say(message)); }
  static std::string problem_in(const json::object& told) {
    if (!told.contains("problem")) return json::serialize(told);
    const auto& problem = told.at("problem").as_object();
    return std::string(problem.at("code").as_string()) +
           (problem.contains("path") ? " " + std::string(problem.at("path").as_string()) : "");
  }
};

std::string issuing(const std::string& id, std::size_t text_size = 0) {
  return R"({"type":"command","id":")" + id + R"(","entity":"coupon/)" + id +
         R"(","command":{"issue":{"percent":10,"text":")" + std::string(text_size, 't') + "\"}}}";
}
std::string hello_with(const std::vector<std::string>& scopes, timestamp until = {}, std::string_view user = "ann") {
  return R"({"type":"hello","token":")" + edge::dev_token(user, scopes, until) + "\"}";
}
std::string entity_in(const json::object& event) {
  return std::string(event.at("event").at("partitionKey").as_string());
}

}  // namespace

TEST_CASE("session: a command, its retry on any wire, the state and a query") {
  coupon_server s;
  speaker ann(s);
  const auto command =
      R"({"type":"command","id":7,"entity":"coupon/c1","command":{"issue":{"percent":10}},"key":"k","correlation":"mine"})";
  CHECK(
      ann.say(command) ==
      json::parse(
          R"({"type":"result","id":7,"version":1,"events":["promo.coupon.issued.v1"],"location":"/api/coupons/c1"})"));
  CHECK(s.node.last_request().from.correlation == "mine");
  CHECK(ann.say(command).at("repeated") == true);
  CHECK(s.ask("POST", "/api/actors/coupon/c1/issue", "X-User-Id: ann\r\nIdempotency-Key: k\r\n", R"({"percent":10})")
            .has("Idempotent-Replayed"));
  CHECK(ann.refusal_of(issuing("c1")) == "coupon_exists");
  CHECK(ann.refusal_of(R"({"type":"command","id":1,"entity":"coupon/c1","command":{"retire":null},"version":5})")
            .starts_with("version_mismatch"));
  CHECK(ann.say(R"({"type":"get","id":1,"entity":"coupon/c1","stale":true})").at("state").at("issuedBy") == "ann");
  CHECK(s.node.last_wanted() == runtime::consistency::stale);
  CHECK(ann.refusal_of(R"({"type":"get","id":1,"entity":"coupon/none"})") == "not_found");
  CHECK(ann.say(R"({"type":"query","id":1,"name":"FindCoupons","parameters":{"limit":5}})").contains("answer"));
}

TEST_CASE("session: what is wrong with a message is told under its id, and the connection goes on") {
  coupon_server s;
  speaker ann(s);
  CHECK(ann.refusal_of("{").starts_with("malformed_json"));
  for (const auto& [message, told] :
       {std::pair("[]", "wrong_type"),
        {R"({"type":"shout"})", "unknown_message type"},
        {R"({"type":"ping","id":[]})", "wrong_type id"},
        {R"({"type":"get","id":1})", "missing_field entity"},
        {R"({"type":"get","id":1,"entity":"coupon/c","key":"k"})", "unknown_field key"},
        {R"({"type":"get","id":1,"entity":"cupon/c"})", "unknown_type"},
        {R"({"type":"command","id":1,"entity":"coupon/c","command":{}})", "wrong_type command"},
        {R"({"type":"command","id":1,"entity":"coupon/c","command":{"expire":{}}})", "unknown_command command"},
        {R"({"type":"command","id":1,"entity":"coupon/c","command":{"issue":{"percent":99}}})", "above_max percent"},
        {R"({"type":"query","id":1,"name":"Nothing"})", "unknown_query"},
        {R"({"type":"subscribe","id":1,"types":"issued"})", "wrong_type types"},
        {R"({"type":"subscribe","id":1,"after":"?"})", "bad_cursor after"}})
    CHECK(ann.refusal_of(message) == told);
  CHECK(ann.say(R"({"type":"get","id":"a\"b"})").at("id") == "a\"b");
  CHECK(ann.say(R"({"type":"ping"})").at("type") == "pong");
  ann.send(frame(fin | binary, "{}"));
  CHECK(ann.close_code() == 1003);
}

TEST_CASE("session: who sends more than may be under way is not refused, only read later") {
  coupon_server s;
  speaker ann(s);
  std::string all;
  for (int i = 0; i < 500; ++i) all += frame(fin | text, issuing("c" + std::to_string(i)));
  ann.send(all);
  std::set<std::string> answered;
  for (int i = 0; i < 500; ++i)
    if (const auto told = ann.next(); told.at("type") == "result") answered.emplace(told.at("id").as_string());
  CHECK(answered.size() == 500);
}

TEST_CASE("session: who has shown nothing says hello first, and in time") {
  coupon_server s({}, {}, {}, {.hello_timeout = 1s});
  speaker late(s, ""), ann(s, "");
  CHECK(ann.refusal_of(issuing("c1")) == "hello_required");
  CHECK(ann.refusal_of(R"({"type":"hello","token":"dev.x"})") == "bad_token");
  CHECK(ann.say(R"({"type":"hello","user":"ann"})").at("principal") == "ann");
  CHECK(late.close_code() == 4408);
  CHECK(ann.say(issuing("c1")).at("type") == "result");
}

TEST_CASE("session: a subscription goes on after its cursor on another connection, packed or not, until it is ended") {
  coupon_server s({}, {}, {}, {.deflate = true});
  speaker first(s), maker(s);
  CHECK(first.say(R"({"type":"subscribe","id":"s","types":["issued"]})").at("resumed") == false);
  CHECK(first.refusal_of(R"({"type":"subscribe","id":"s"})") == "id_in_use id");
  maker.say(issuing("c1"));
  const auto heard = first.next();
  CHECK(heard.at("id") == "s");
  CHECK(entity_in(heard) == "coupon/c1");
  maker.say(issuing("c2"));
  speaker second(s, "X-User-Id: ann\r\nSec-WebSocket-Extensions: permessage-deflate\r\n");
  CHECK(
      second.say(R"({"type":"subscribe","id":2,"after":)" + json::serialize(heard.at("cursor")) + "}").at("resumed") ==
      true);
  const auto packed = second.next_frame();
  CHECK(packed.first == (fin | rsv1 | text));
  CHECK(json::parse(packed.payload).at("event") == first.next().at("event"));
  CHECK(second.say(R"({"type":"unsubscribe","id":2})").at("type") == "unsubscribed");
  maker.say(issuing("c3"));
  CHECK(entity_in(first.next()) == "coupon/c3");
  CHECK(second.say(R"({"type":"ping"})").at("type") == "pong");
}

TEST_CASE("session: a slow listener misses nothing and holds nobody up") {
  coupon_server s({.bounds = {.stream_buffer_bytes_max = 32 * 1024}});
  speaker slow(s, "X-User-Id: ann\r\n", 32 * 1024), maker(s);
  slow.say(R"({"type":"subscribe","id":1})");
  constexpr std::size_t count = 400;  // twice what the kernel holds
  for (std::size_t i = 0; i < count; ++i)
    REQUIRE(maker.say(issuing("c" + std::to_string(i), 20'000)).at("type") == "result");
  std::set<std::string> heard;
  while (heard.size() < count) REQUIRE(heard.insert(entity_in(slow.next())).second);
}

TEST_CASE("session: a quiet subscription is told where it is, one behind retention that it can't go on") {
  coupon_server s({}, {}, {.heartbeat = 20ms});
  speaker ann(s), late(s);
  ann.say(R"({"type":"subscribe","id":1,"types":["retired"]})");
  CHECK(ann.next().at("type") == "position");
  late.say(issuing("c1"));
  for (std::uint16_t shard = 0; shard < s.node.shards; ++shard)
    s.node.drop_through(storage::shard_id{shard}, s.node.end(storage::shard_id{shard}));
  late.say(R"({"type":"subscribe","id":1,"after":""})");
  CHECK(speaker::problem_in(late.next()).starts_with("offset_dropped"));
  CHECK(late.say(R"({"type":"subscribe","id":1})").at("type") == "subscribed");
}

TEST_CASE(
    "session: a new token keeps connection and subscriptions, one with fewer scopes ends these, and none ends all") {
  coupon_server s;
  speaker renews(s, ""), forgets(s, ""), maker(s);
  const auto soon = edge::machine_time() + 4s;
  for (auto* one : {&renews, &forgets}) {
    CHECK(one->say(hello_with({"coupon:read"}, soon)).contains("expiresAt"));
    one->say(R"({"type":"subscribe","id":1})");
  }
  CHECK(renews.refusal_of(hello_with({"*"}, {}, "bob")) == "other_principal");
  CHECK(renews.say(hello_with({"*"})).at("type") == "welcome");
  CHECK(forgets.close_code() == 4401);
  maker.say(issuing("c1"));
  CHECK(entity_in(renews.next()) == "coupon/c1");
  CHECK(renews.refusal_of(hello_with({"book:read"})) == "scopes_changed");
  CHECK(renews.next().at("type") == "welcome");
  CHECK(renews.refusal_of(R"({"type":"subscribe","id":1,"types":["issued"]})") == "scope_missing");
}

TEST_CASE("session: a notice reaches who listens to that entity, and is in no log") {
  coupon_server s;
  speaker hears(s), hears_all(s), bob(s, "X-User-Id: bob\r\n");
  hears.say(R"({"type":"subscribe","id":1,"entity":"coupon/c1"})");
  hears_all.say(R"({"type":"subscribe","id":1})");
  bob.say(issuing("c1"));
  for (auto* one : {&hears, &hears_all}) CHECK(entity_in(one->next()) == "coupon/c1");
  CHECK(bob.say(R"({"type":"notify","id":1,"entity":"coupon/c1","name":"typing","data":"\"…"})").at("type") ==
        "result");
  CHECK(hears.next() == json::parse(R"({"type":"notice","id":1,"from":"bob","name":"typing","data":"\"…"})"));
  bob.say(issuing("c2"));
  CHECK(entity_in(hears_all.next()) == "coupon/c2");
  hears_all.say(hello_with({"coupon:read"}));
  hears_all.next();
  CHECK(hears_all.refusal_of(R"({"type":"notify","entity":"coupon/c1","name":"typing"})") == "scope_missing");
}

TEST_CASE("outlet: notices are dropped while there is still room for events, and events wait for theirs") {
  using urgency = outlet::urgency;
  outlet out(1000, false);
  std::atomic<bool> over{false};
  const std::string piece(400, 'x');
  CHECK(out.offer({}, piece, false, urgency::droppable, over));
  CHECK_FALSE(out.offer({}, piece, false, urgency::droppable, over));
  CHECK(out.offer({}, piece, false, urgency::can_wait, over));
  CHECK_FALSE(out.offer({}, piece, false, urgency::can_wait, over));
  std::string sent;
  CHECK_FALSE(out.take(sent));
  CHECK(out.take(sent));
  CHECK(out.offer(piece + piece, piece, false, urgency::can_wait, over));
}

TEST_CASE("session: a node that stops tells each client another moment to come back") {
  coupon_server s;
  std::vector<std::unique_ptr<speaker>> all;
  while (all.size() < 20) all.push_back(std::make_unique<speaker>(s));
  auto stopped = std::async(std::launch::async, [&] { s.stop(); });
  std::set<std::int64_t> moments;
  for (auto& one : all) {
    moments.insert(one->next().at("returnAfterMs").as_int64());
    CHECK(one->close_code() == 1001);
    one.reset();
  }
  CHECK(*moments.rbegin() <= 5000);
  CHECK(*moments.rbegin() - *moments.begin() > 1000);
}

}  // namespace bv::websocket::test
