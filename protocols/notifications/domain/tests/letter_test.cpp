#include "protocols/notifications/domain/contracts/letter.hpp"

#include "include/bitvelocity/testing.hpp"
#include "protocols/notifications/domain/rules/letter_settings.hpp"
#include "protocols/notifications_aggregates.hpp"

namespace bv::notifications::letter {
namespace {

using namespace bv::test;
using namespace std::chrono_literals;

const compose hello{"ada", "ada@example.com", topic::orders, "order/o1", {"en", "", "Hello", "", "/orders/o1", {}}};
const delivery mailed{"mail", outcome::accepted, ""}, server_down{"mail", outcome::deferred, "down"};

struct letter_story : scenario<contract> {
  letter_story() : scenario(make_letter(), "l1") {}
  status after(const record_attempt& made) { return when(made).now_held().status; }
};

TEST_CASE("letter: it is written once, with the shop's site and name") {
  letter_story it;
  it.facts().put("settings", "letters", encode(letter_settings{"https://shop.example", "Shop"}));
  it.when(send_again{}).rejected("letter_unknown", error_kind::not_found);
  const content said{"en", "Shop", "Hello", "", "https://shop.example/orders/o1", {}};
  it.when(hello).then(
      {written{"l1", "ada", "ada@example.com", topic::orders, "order/o1", said, start}, came_due{false}});
  it.when(hello).without_effect();
  CHECK(letter_story().when(hello).now_held().content.link.empty());
}

TEST_CASE("letter: a link leads to the storefront or the merchant admin, with or without a path in the site") {
  const auto link = [](const letter_settings& chosen, link_base base) {
    letter_story it;
    it.facts().put("settings", "letters", encode(chosen));
    it.facts().put(std::string(storefront_path), "", "/shop");
    it.facts().put(std::string(merchant_admin_path), "", "/desk");
    auto draft = hello;
    draft.link_base = base;
    return it.when(draft).now_held().content.link;
  };
  CHECK(link({"https://a.example"}, link_base::storefront) == "https://a.example/shop/orders/o1");
  CHECK(link({"https://a.example/shop"}, link_base::storefront) == "https://a.example/shop/orders/o1");
  CHECK(link({"http://shop"}, link_base::storefront) == "http://shop/shop/orders/o1");
  CHECK(link({"https://a.example/store"}, link_base::storefront) == "https://a.example/store/orders/o1");
  CHECK(link({"https://a.example", "", "https://b.example"}, link_base::storefront) == "https://b.example/orders/o1");
  CHECK(link({"https://a.example"}, link_base::merchant_admin) == "https://a.example/desk/orders/o1");
  CHECK(link({"https://a.example/shop"}, link_base::merchant_admin) == "https://a.example/desk/orders/o1");
  CHECK(link({"https://a.example/shop"}, link_base::origin) == "https://a.example/orders/o1");
  CHECK(link({}, link_base::storefront).empty());
}

TEST_CASE("letter: none is written to a merchant who has set no address") {
  auto draft = hello;
  draft.to_merchant = true;
  letter_story().when(draft).without_effect();
}

TEST_CASE("letter: it waits as long as a channel asks, but not less than its own pause") {
  letter_story it;
  it.when(hello)
      .when(record_attempt{1, {server_down}, 3600})
      .then({attempted{{server_down}, status::waiting, start + 1h}});
  it.when_woken()
      .when(record_attempt{2, {server_down}, 1})
      .then({attempted{{server_down}, status::waiting, start + 1h + 1min}});
}

TEST_CASE("letter: its status is that of the worst channel") {
  const auto status_with = [](outcome mail, outcome push) {
    letter_story it;
    it.when(hello);
    return it.after({1, {{"mail", mail, ""}, {"phone", push, ""}}});
  };
  CHECK(status_with(outcome::skipped, outcome::accepted) == status::sent);
  CHECK(status_with(outcome::skipped, outcome::gone) == status::withheld);
  CHECK(status_with(outcome::refused, outcome::accepted) == status::failed);
  CHECK(status_with(outcome::refused, outcome::deferred) == status::waiting);
}

TEST_CASE("letter: an attempt counts once, however late it is told again") {
  letter_story it;
  it.when(hello).when(record_attempt{1, {server_down}}).then({attempted{{server_down}, status::waiting, start + 5s}});
  it.when(retry{}).without_effect().when_woken().then({came_due{false}});
  it.when(record_attempt{1, {server_down}}).without_effect();
  CHECK(it.after({2, {mailed}}) == status::sent);
  CHECK(it.wakes_at() == timestamp{});
}

TEST_CASE("letter: it fails after nearly three days; sent again it has its patience anew") {
  letter_story it;
  it.when(hello);
  timestamp last;
  for (std::uint32_t number = 1; number < 10; ++number) {
    REQUIRE(it.after({number, {server_down}}) == status::waiting);
    last = it.wakes_at();
    it.when_woken();
  }
  CHECK(last - start == 68h + 36min + 5s);
  CHECK(it.after({10, {server_down}}) == status::failed);
  it.when(send_again{}).then({came_due{true}}).when(send_again{}).without_effect();
  CHECK(it.now_held().deliveries.empty());
  it.when(record_attempt{11, {server_down}}).then({attempted{{server_down}, status::waiting, last + 5s}});
  it.when(send_again{}).then({came_due{false}});
}

TEST_CASE("letter: a device that is gone is told once") {
  letter_story it;
  const delivery gone{"phone", outcome::gone, "410"};
  it.when(hello).when(record_attempt{1, {gone, server_down}});
  it.then({attempted{{gone, server_down}, status::waiting, start + 5s}, device_gone{"ada", "phone"}});
  it.when_woken().when(record_attempt{2, {gone, mailed}}).then({attempted{{gone, mailed}, status::sent, {}}});
}

}  // namespace
}  // namespace bv::notifications::letter
