// The shop's sagas, the client and the simulated gateway on virtual time, with a network that the test controls.
#include "actors/shared/soap/client.hpp"

#include <doctest/doctest.h>

#include "actors/shared/processor/calls.hpp"
#include "actors/shared/soap/gateway.hpp"
#include "actors/shop/commerce/tests/sagas/shop_world.hpp"
#include "tests/seeds.hpp"

namespace bv::soap {
namespace {

using namespace std::chrono_literals;

/// What happens to one request.
enum class fate : std::uint8_t {
  delivered,
  request_lost,
  response_lost,
  proxy_error,       ///< the gateway acts, and a proxy responds with 503
  unlisted_fault,    ///< the gateway acts, and responds with a fault
  request_delayed,   ///< it arrives after the client has given up
  declined_at_once,  ///< without a look at earlier requests
  forbidden,         ///< the account lacks the permission
};

class soap_shop {
 public:
  explicit soap_shop(std::uint32_t approve_percent = 100, version soap = version::soap_1_1)
      : gateway_({.username = "shop", .approve_percent = approve_percent}, shop.sagas),
        client_({.soap = soap, .username = "shop"},
                {.send = [this](const http_client::request& request) { return send(request); },
                 .read_password = [this] { return password; },
                 .draw_nonce = [this] { return std::to_string(requests_); }},
                shop.sagas, keys) {
    shop.sagas.add_service(std::make_shared<sagas::downstream>(std::string(processor::service_name),
                                                               std::make_unique<direct_service>(client_),
                                                               processor::mock_policy(), shop.sagas, shop.sagas));
    shop.stock("MUG", 100);
  }

  /// "HELD CAPTURED REFUNDED" at the gateway, after the sagas have had `time`.
  std::string money_after(duration time) {
    shop.sagas.run_for(time);
    const auto books = gateway_.totals();
    return std::to_string(books.held) + " " + std::to_string(books.taken) + " " + std::to_string(books.given_back);
  }
  /// The next requests for the operation meet these fates. All others are delivered.
  void script(const std::string& operation, std::vector<fate> fates) {
    network = [operation, fates = std::move(fates), used = std::size_t{0}](const std::string& sent) mutable {
      if (sent != operation || used == fates.size()) return fate::delivered;
      used += 1;
      return fates[used - 1];
    };
  }
  result<bytes> perform(const processor::instruction& instruction, const std::string& tenant = "default") {
    return client_.perform({.body = encode(instruction), .deadline = shop.sagas.now() + 1s, .tenant = tenant});
  }

  commerce_sagas::testing::shop_world shop;
  card_provider::key_status keys;
  std::string password = "secret";
  std::function<fate(const std::string& operation)> network = [](const std::string&) { return fate::delivered; };

 private:
  struct direct_service final : sagas::external_service {
    explicit direct_service(const client& target) : gateway_client(target) {}
    void call(const sagas::service_request& request, sagas::service_handler answer) override {
      answer(gateway_client.perform(request));
    }
    const client& gateway_client;
  };

  static http_client::answer received(const http_response& response) {
    return {.status = static_cast<unsigned>(response.status), .body = response.body};
  }

  result<http_client::answer> send(const http_client::request& request) {
    requests_ += 1;
    const auto deliver = [this, request] {
      return gateway_.handle(request.media_type, request.json, "secret").response;
    };
    const auto message = read_envelope(request.json, request.media_type, request_size_bytes_max).value();
    switch (network(message.payload.name)) {
      case fate::delivered: return received(deliver());
      case fate::request_lost: break;
      case fate::response_lost: deliver(); break;
      case fate::proxy_error: deliver(); return http_client::answer{.status = 503};
      case fate::unlisted_fault:
        deliver();
        return received(write_fault(message.soap, {fault::kind::sender, "pay:Duplicate", ""}));
      case fate::request_delayed: shop.sagas.after(2min, deliver); break;
      case fate::declined_at_once:
        return received(write_fault(message.soap, {fault::kind::sender, "pay:Declined", ""}));
      case fate::forbidden: return http_client::answer{.status = 403};
    }
    return failure(error_kind::timeout, "timeout", "no response");
  }

  std::uint64_t requests_ = 0;
  simulated_gateway gateway_;
  client client_;
};

TEST_CASE("soap client: a decline after a lost or delayed authorization leaves no money held") {
  for (const auto first : {fate::response_lost, fate::proxy_error, fate::request_delayed}) {
    soap_shop world;
    world.script("Authorize", {first, fate::declined_at_once});
    world.shop.check_out("ann", "O1", {{"MUG", 1}});
    CHECK(world.money_after(1h) == "0 0 0");
    CHECK(world.shop.order("O1").reason == "payment_declined");
  }
}

TEST_CASE("soap client: an authorization whose outcome stays unknown is reversed") {
  soap_shop world;
  world.script("Authorize", std::vector(100, fate::response_lost));
  world.shop.check_out("ann", "O1", {{"MUG", 1}});
  CHECK(world.money_after(1h) == "0 0 0");
  CHECK(world.shop.order("O1").reason == "provider_outcome_unknown");
}

TEST_CASE("soap client: a capture that is declined after a lost response is returned") {
  soap_shop world;
  world.script("Capture", {fate::response_lost, fate::declined_at_once});
  world.shop.check_out("ann", "O1", {{"MUG", 1}});
  CHECK(world.money_after(1h) == "0 1250 1250");
  CHECK(world.shop.order("O1").reason == "authorization_gone");
}

TEST_CASE("soap client: a refund that staff retry is not paid twice, even if its failure was reported wrongly") {
  namespace payment = commerce::payment;
  soap_shop world;
  world.shop.check_out("ann", "O1", {{"MUG", 1}});
  REQUIRE(world.money_after(1min) == "0 1250 0");
  world.script("Refund", {fate::response_lost, fate::declined_at_once});
  REQUIRE(
      world.shop.tell<payment::contract>("O1", payment::make_refund{"R1", common::money{500, "USD"}, {}}).has_value());
  CHECK(world.money_after(1min) == "0 1250 500");
  CHECK(world.shop.payment("O1").refunds.begin()->failure == "Declined");
  REQUIRE(world.shop.tell<payment::contract>("O1", payment::retry_refund{"R1"}).has_value());
  CHECK(world.money_after(1min) == "0 1250 500");
  CHECK(to_string(world.shop.payment("O1").refunds.begin()->status) == "paid");
}

TEST_CASE("soap client: a wrong password delays a capture, and is a problem until it is corrected") {
  soap_shop world;
  world.network = [&](const std::string& operation) {
    if (operation == "Authorize") world.password = "wrong";
    return fate::delivered;
  };
  world.shop.check_out("ann", "O1", {{"MUG", 1}});
  CHECK(world.money_after(1h) == "1250 0 0");
  CHECK(world.keys.codes().at(0) == "provider_key_refused");
  world.password = "secret";
  CHECK(world.money_after(1h) == "0 1250 0");
  CHECK(world.keys.codes().empty());
}

TEST_CASE("soap client: an outage is a problem until the gateway responds again") {
  soap_shop world;
  bool is_down = true;
  world.network = [&](const std::string&) { return is_down ? fate::request_lost : fate::delivered; };
  world.shop.check_out("ann", "O1", {{"MUG", 1}});
  CHECK(world.money_after(1h) == "0 0 0");
  CHECK(world.keys.codes() == std::vector<std::string>{"provider_failing"});
  is_down = false;
  CHECK(world.money_after(1h) == "0 0 0");
  CHECK(world.keys.codes().empty());
}

TEST_CASE("soap client: a refund that keeps failing is a problem although checkouts succeed") {
  using processor::operation;
  for (const auto refund_fate : {fate::unlisted_fault, fate::forbidden}) {
    soap_shop world;
    world.script("Refund", std::vector(5, refund_fate));
    const processor::instruction refund{operation::refund, "O1", {}, {1, "USD"}, "R1"};
    for (int attempt = 0; attempt < 5; ++attempt) {
      REQUIRE(!world.perform(refund).has_value());
      REQUIRE(world.perform({operation::authorize, "O2", {}, {1, "USD"}}).has_value());
    }
    CHECK(world.keys.codes() ==
          std::vector<std::string>{refund_fate == fate::forbidden ? "provider_key_refused" : "provider_failing"});
    REQUIRE(world.perform(refund).has_value());
    CHECK(world.keys.codes().empty());
  }
}

TEST_CASE("soap client: tenants and purposes have separate payments, and separate statements with pages") {
  using processor::operation;
  soap_shop world;
  for (int number = 0; number < 101; ++number)
    REQUIRE(world.perform({operation::authorize, "<&" + std::to_string(number), {}, {1, "USD"}}).has_value());
  REQUIRE(world.perform({operation::authorize, "<&0", {}, {1000, "USD"}}, "other").has_value());
  REQUIRE(
      world.perform({operation::authorize, "<&0", {}, {2000, "USD"}, {}, {}, processor::purpose::top_up}).has_value());
  CHECK(world.money_after(1s) == "3101 0 0");

  processor::instruction query{operation::statement, "r", {}, {0, "USD"}};
  processor::statement first, second;
  REQUIRE(decode(world.perform(query).value(), first).has_value());
  query.cursor = first.next;
  REQUIRE(decode(world.perform(query).value(), second).has_value());
  CHECK(first.entries.size() == 100);
  CHECK(first.entries.at(0).payment_id == "<&0");
  CHECK(first.entries.at(0).held == 1);
  CHECK(second.entries.size() == 1);
  CHECK(second.next.empty());

  query.cursor.clear();
  query.purpose = processor::purpose::top_up;
  processor::statement top_ups;
  REQUIRE(decode(world.perform(query).value(), top_ups).has_value());
  REQUIRE(top_ups.entries.size() == 1);
  CHECK(top_ups.entries.at(0).payment_id == "<&0");
  CHECK(top_ups.entries.at(0).held == 2000);
}

TEST_CASE("soap client: a hosted payment, a chargeback and another provider's refund move no money") {
  using processor::operation;
  soap_shop world;
  CHECK(world.perform({operation::open_page, "O1", {}, {1, "USD"}}).error().code == "payment_declined");
  CHECK(world.perform({operation::refund, "O1", {}, {1, "USD"}, "charged-back~d"}).has_value());
  CHECK(!world.perform({.operation = operation::refund, .payment_id = "O1", .amount = {1, "USD"}, .refund_id = "re_1"})
             .has_value());
  CHECK(world.money_after(1s) == "0 0 0");
}

TEST_CASE("soap client: under network faults and crashes, the gateway's money matches the orders and refunds") {
  namespace payment = commerce::payment;
  int paid_in_all = 0, cancelled_in_all = 0;
  for (std::uint64_t seed = 0; seed < test::seed_count(20); ++seed) {
    CAPTURE(seed);
    runtime::random_source random(seed);
    soap_shop world(80, seed % 2 == 0 ? version::soap_1_1 : version::soap_1_2);
    world.network = [&](const std::string& operation) {
      const auto drawn = static_cast<fate>(random.below(2) * random.below(7));
      return drawn == fate::declined_at_once && operation != "Authorize" ? fate::delivered : drawn;
    };
    std::vector<std::string> orders(8);
    for (auto& order : orders) {
      order = std::to_string(random.next());
      world.shop.check_out(order, order, {{"MUG", 1}});
      world.shop.sagas.run_for(std::chrono::milliseconds{random.below(400)});
      if (random.below(4) == 0) world.shop.sagas.crash();
    }
    world.shop.sagas.run_for(3h);

    int paid = 0;
    for (const auto& order : orders) {
      if (world.shop.order(order).status == commerce::order::status::cancelled) continue;
      paid += 1;
      for (const auto* const refund : {"R1", "R2"})
        REQUIRE(world.shop.tell<payment::contract>(order, payment::make_refund{refund, common::money{100, "USD"}, {}})
                    .has_value());
    }
    CHECK(world.money_after(3h) ==
          std::string("0 ").append(std::to_string(paid * 1250)).append(" ").append(std::to_string(paid * 200)));
    paid_in_all += paid;
    cancelled_in_all += 8 - paid;
  }
  CHECK(paid_in_all > 0);
  CHECK(cancelled_in_all > 0);
}

}  // namespace
}  // namespace bv::soap
