#include "actors/shop/support/contracts/support_requester.hpp"

#include <bitvelocity/testing.hpp>

#include "actors/shop/commerce/contracts/orders_by_customer.hpp"
#include "actors/shop/support/views/keys.hpp"
#include "actors/support_aggregates.hpp"

namespace bv::support::requester {
namespace {

using namespace std::chrono_literals;
using test::start;

case_requested requested(const std::string& order_id, const std::string& email, timestamp resets_at = start + 24h) {
  return {"c1", {"ada", "Late", "Where is it?", order_id, email, ""}, resets_at};
}

TEST_CASE("requester: five cases can be opened in 24 hours") {
  test::scenario<contract> fixture(make_support_requester(), "ada");
  const open_case cmd{"c1", "Late", "Where is it?"};
  for (int hour = 0; hour < 5; ++hour) fixture.at(start + hour * 1h).when(cmd).then({requested("", "")});
  fixture.when(cmd).rejected("too_many_cases").when(reset_count{}).without_effect();
  fixture.when_woken().then({count_reset{}});
  fixture.when(cmd).then({requested("", "", start + 48h)});
}

TEST_CASE("requester: the order must be theirs, and its address is used before the account's") {
  test::scenario<contract> fixture(make_support_requester(), "ada");
  const auto knows = [&](const std::string& key, const auto& row) {
    fixture.facts().put(std::string(view_name), "default/" + key, encode(row));
  };
  open_case cmd{"c1", "Late", "Where is it?", "o1"};
  fixture.when(cmd).rejected("order_unknown", error_kind::not_found);
  const commerce::orders_by_customer::order_row summary{
      .id = "o1", .customer = "guest-1", .email = "order@shop.example"};
  fixture.facts().put("orders_by_customer", "o/default/o1", encode(summary));
  fixture.when(cmd).rejected("order_unknown", error_kind::not_found);

  knows(guest_key("ada", "guest-1"), bv_support_view::former_guest{"guest-1"});
  knows(account_key("ada"), bv_support_view::account_contact{"account@shop.example"});
  fixture.when(cmd).then({requested("o1", "order@shop.example")});
  cmd.order_id.reset();
  fixture.when(cmd).then({requested("", "account@shop.example")});
  cmd.email = "typed@shop.example";
  fixture.when(cmd).then({requested("", "typed@shop.example")});
}

}  // namespace
}  // namespace bv::support::requester
