// covers: actors/shared/providers/views/statements.cpp actors/shared/providers/views/disputes.cpp
#include "actors/shared/providers/contracts/differences.hpp"

#include "actors/shared/providers/contracts/dispute_list.hpp"
#include "actors/shared/providers/providers.hpp"
#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "include/bitvelocity/testing.hpp"
#include "tests/runtime/common/read_model.hpp"

namespace bv::providers {
namespace {

using namespace std::chrono_literals;
using names = std::vector<std::string>;
namespace payment = commerce::payment;

const timestamp an_hour_ago = test::start - 1h;

/// Both books, and a reconciliation of the last day.
struct two_books {
  test::read_model payments{commerce::make_payments_by_customer()}, statements{make_provider_statements()},
      disputes{make_disputes()};

  void ask_for(const std::string& id, timestamp at = an_hour_ago, commerce::provider by = commerce::provider::card) {
    payments.see<payment::contract>("payment", id,
                                    payment::requested{id, id, "ada", {25'00, "USD"}, at, {}, commerce::means{by}});
  }
  void capture(const std::string& id, timestamp at = an_hour_ago, commerce::provider by = commerce::provider::card) {
    ask_for(id, at, by);
    for (auto* model : {&payments, &statements})
      model->see<payment::contract>("payment", id, payment::captured{{25'00, "USD"}, at});
  }
  void dispute(const std::string& id, timestamp at = an_hour_ago) {
    disputes.see<processor::dispute::contract>("dispute", "dp-" + id,
                                               processor::dispute::opened{"dp-" + id, id, id, {25'00, "USD"}, "", at});
  }
  void hear(std::vector<processor::entry> entries, const reconciliation::event& end = reconciliation::finished{}) {
    for (const auto& one : {reconciliation::event(reconciliation::began{"r", test::start - 24h, test::start}),
                            reconciliation::event(reconciliation::page_read{std::move(entries)}), end})
      statements.see<reconciliation::contract>("reconciliation", "r", one);
  }

  names found(std::uint32_t limit = 50, differences::kind of = differences::kind::any) const {
    test::known_facts known;
    for (const auto* model : {&payments, &disputes})
      for (const auto& [key, row] : model->rows->all()) known.put(model->projection->name(), key, row);
    runtime::asking staff;
    staff.known = &known;
    names all;
    differences::list_differences query{"r", of, limit};
    do {
      differences::difference_page page;
      REQUIRE(decode(make_list_differences(statements.rows)->answer(encode(query), staff, "default").value(), page));
      for (const auto& one : page.items) all.push_back(one.payment_id + " " + std::string(to_string(one.kind)));
      query.cursor = page.next_cursor;
    } while (query.cursor);
    return all;
  }
};

processor::entry taken(const std::string& id, std::int64_t minor = 25'00, std::int64_t given_back = 0,
                       bool disputed = false) {
  return {id, "pi_" + id, "USD", 0, minor, given_back, disputed};
}

}  // namespace

TEST_CASE("differences: each is named, in both directions and with pages of any size") {
  two_books books;
  for (const auto* id : {"a", "b", "c", "d", "e", "f", "same", "x", "y"}) books.capture(id);
  books.ask_for("g");
  books.payments.see<payment::contract>("payment", "g", payment::voided{"g", "", an_hour_ago});
  books.dispute("e");
  books.hear({taken(""),
              taken("a", 20'00),
              taken("b", 25'00, 5'00),
              taken("c"),
              taken("c"),
              taken("d", 25'00, 0, true),
              taken("e"),
              {"f", "pi_f", "EUR", 0, 25'00},
              {"g", "pi_g", "USD", 25'00},
              taken("h"),
              taken("same")});
  const names all{" missingHere",     "a takenDiffers",   "b refundedDiffers", "c takenDiffers",
                  "d disputeDiffers", "e disputeDiffers", "f currencyDiffers", "g stillHeld",
                  "h missingHere",    "x missingThere",   "y missingThere"};
  for (std::uint32_t limit = 1; limit <= all.size() + 1; ++limit) CHECK(books.found(limit) == all);
  CHECK(books.found(1, differences::kind::taken_differs) == names{"a takenDiffers", "c takenDiffers"});
}

TEST_CASE("differences: what is older, paid by wallet or still moving is none") {
  two_books books;
  books.capture("old", test::start - 25h);
  books.capture("old-and-told", test::start - 25h);
  books.capture("wallet", an_hour_ago, commerce::provider::wallet);
  books.capture("new", test::start + 1s);
  for (const auto* id : {"refunded-meanwhile", "disputed-meanwhile"}) books.capture(id);
  books.payments.see<payment::contract>("payment", "refunded-meanwhile",
                                        payment::refund_made{"r", {1, "USD"}, {24'99, "USD"}, "", test::start + 1s});
  books.dispute("disputed-meanwhile", test::start + 1s);
  books.hear({taken("old-and-told", 1), taken("refunded-meanwhile"), taken("disputed-meanwhile")});
  CHECK(books.found() == names{});
}

TEST_CASE("differences: half a statement is not compared") {
  two_books books;
  books.capture("a");
  books.hear({}, reconciliation::failed{"provider_failed"});
  CHECK(books.found() == names{});
}

TEST_CASE("disputes: staff see the newest first, or the open ones") {
  two_books books;
  books.dispute("a");
  books.dispute("b", test::start);
  books.disputes.see<processor::dispute::contract>(
      "dispute", "dp-b", processor::dispute::closed{processor::dispute::outcome::lost, {1, "USD"}, test::start});
  const auto listed = [&](bool only_open) {
    names all;
    const auto page = test::ask<dispute_list::dispute_page>(*make_list_disputes(books.disputes.rows),
                                                            dispute_list::list_disputes{only_open});
    for (const auto& one : page->items) all.push_back(one.id + " " + std::string(to_string(one.status)));
    return all;
  };
  CHECK(listed(false) == names{"dp-b lost", "dp-a open"});
  CHECK(listed(true) == names{"dp-a open"});
}

}  // namespace bv::providers
