// covers: protocols/notifications/domain/domain.cpp protocols/notifications/domain/views/outbox.cpp
// covers: actors/shop/letters/reactions.cpp
#include "actors/shop/letters/order_letter.hpp"
#include "protocols/notifications/domain/contracts/letter.hpp"
#include "protocols/notifications/domain/contracts/outbox.hpp"
#include "protocols/notifications/domain/contracts/recipient.hpp"
#include "protocols/notifications/domain/notifications.hpp"
#include "tests/sagas/hand_run_node.hpp"

namespace bv::notifications {
namespace {

using namespace std::chrono_literals;
using ids = std::vector<std::string>;

struct post_office : test::hand_run_node {
  post_office() : hand_run_node({domain()}) {}
  void write(const std::string& id, const std::string& about) {
    tell<letter::contract>(
        id, letter::compose{"ada", "ada@example.com", topic::orders, about, {"en", "", "Hello", "", "", {}}});
  }
  ids listed(const outbox::list_letters& query) {
    ids all;
    for (const auto& row : answer<outbox::letters_page>(query).items) all.push_back(row.id);
    return all;
  }
};

TEST_CASE("refund mail: a deduction is explained, and a refund of 0 announces no money") {
  commerce::order::state sold;
  sold.total = {49'00, "EUR"};
  sold.refunds.put({"some", {29'00, "EUR"}, {}, {{"POT", 49'00}, {"CUP", -20'00, 0, "", true}}});
  sold.refunds.put({"zero", {0, "EUR"}, {}, {{"POT", 20'00}, {"CUP", -20'00, 0, "", true}}});
  const auto text_for = [&](const std::string& refund_id) {
    const auto mail = order_letter({commerce::order::topic::refunded, refund_id, {}}, sold);
    std::string text;
    for (const auto& block : mail.content.blocks) text += block.text + " " + block.detail + "\n";
    return text;
  };
  for (const auto* id : {"some", "zero"}) {
    CHECK(text_for(id).find("CUP Discount that no longer applies") != std::string::npos);
    CHECK(text_for(id).find("we have deducted the difference") != std::string::npos);
  }
  CHECK(text_for("some").starts_with("Your money is on its way back"));
  CHECK(text_for("zero").starts_with("No refund is due"));
}

TEST_CASE("outbox: a letter is in the tray of its status, and its timer brings it back") {
  post_office here;
  here.write("a", "order/1");
  here.write("b", "order/12");
  CHECK(here.listed({.status = outbox::tray::due, .oldest_first = true}) == ids{"a", "b"});
  here.tell<letter::contract>("a", letter::record_attempt{1, {{"mail", letter::outcome::deferred, "down"}}});
  CHECK(here.listed({.status = outbox::tray::due}) == ids{"b"});
  CHECK(here.answer<outbox::letters_page>(outbox::list_letters{.status = outbox::tray::waiting}).items.at(0).why ==
        "down");
  CHECK(here.listed({.about = "order/1"}) == ids{"a"});
  CHECK(here.listed({}) == ids{"b", "a"});
  here.advance(6s);
  here.advance(1s);
  CHECK(here.listed({.status = outbox::tray::due}) == ids{"b", "a"});
  CHECK(here.listed({.status = outbox::tray::waiting}).empty());
}

TEST_CASE("post: a device that its push service has forgotten is dropped") {
  post_office here;
  here.tell<recipient::contract>("ada", recipient::subscribe{"https://push.example/1", {"key", "secret"}});
  const auto device = here.look<recipient::contract>("ada").devices.front().id;
  here.write("a", "order/1");
  here.tell<letter::contract>("a", letter::record_attempt{1, {{device, letter::outcome::gone, "410"}}});
  here.advance(1s);
  CHECK(here.look<recipient::contract>("ada").devices.empty());
  CHECK(here.notes.empty());
}

}  // namespace
}  // namespace bv::notifications
