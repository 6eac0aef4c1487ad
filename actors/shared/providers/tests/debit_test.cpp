#include "actors/shared/providers/contracts/debit.hpp"

#include "actors/providers_aggregates.hpp"
#include "actors/wallet/contracts/limits.hpp"
#include "actors/wallet/tests/known_market.hpp"

namespace bv::providers::debit {
namespace {

struct debit_story : test::scenario<contract> {
  debit_story() : scenario(make_debit(), "o-1") {
    payments::limits::rules careful;
    careful.approval_above = 100'00;
    test::known_market()
        .see_wallet("ada")
        .see_merchant("bakery", "bob")
        .see<payments::limits::contract>("limits", "wallet", payments::limits::changed{.rules = careful})
        .tell(facts());
  }
};

const open for_ada{"ada", {25'00, "USD"}};
const opened is_open{"ada", {25'00, "USD"}};
given_back back(std::uint32_t number, const std::string& reference, std::int64_t minor) {
  return {"o-1", number, reference, "ada", {minor, "USD"}};
}

}  // namespace

TEST_CASE("debit: it is of a wallet, in its currency, and needs nobody's approval") {
  debit_story story;
  story.when(open{"eve", {1, "USD"}}).rejected("wallet_unknown", error_kind::not_found);
  story.when(open{"bakery", {1, "USD"}}).rejected("wallet_unknown", error_kind::not_found);
  story.when(open{"ada", {1, "EUR"}}).rejected("currency_mixed");
  story.when(open{"ada", {100'01, "USD"}}).rejected("approval_needed");
  story.when(for_ada).then({is_open});
  story.when(for_ada).without_effect();
}

TEST_CASE("debit: a reversal that comes first forbids it") {
  debit_story story;
  story.when(close{}).then({closed{}});
  story.when(for_ada).rejected("payment_reversed");
}

TEST_CASE("debit: each refund goes back once, and never more than was taken") {
  debit_story story;
  story.given({is_open}).when(give_back{"r-1", 5'00}).rejected("debit_unknown", error_kind::not_found);
  story.when(record_capture{20'00}).then({taken{20'00}});
  story.when(give_back{"r-1", 5'00}).then({back(1, "r-1", 5'00)});
  story.when(give_back{"r-1", 5'00}).without_effect();
  story.when(close{}).then({closed{}, back(2, "", 15'00)});
  story.when(close{}).without_effect();
  story.when(give_back{"r-2", 5'00}).without_effect();
}

TEST_CASE("debit: what is captured while it is reversed goes back") {
  debit_story story;
  story.given({is_open, closed{}}).when(record_capture{25'00}).then({taken{25'00}, back(1, "", 25'00)});
}

}  // namespace bv::providers::debit
