#include "actors/shared/providers/contracts/reconciliation.hpp"

#include "actors/providers_aggregates.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::providers::reconciliation {
namespace {

using namespace std::chrono_literals;

struct reconciliation_story : test::scenario<contract> {
  reconciliation_story() : scenario(make_reconciliation(), "r-1") {}
};

const timestamp yesterday = test::start - 24h;
const began has_begun{"r-1", yesterday, test::start - 60s};

}  // namespace

TEST_CASE("reconciliation: each page is recorded once, and asks for the next") {
  reconciliation_story story;
  const std::vector<processor::entry> some{{"o-1", "pi_1", "USD", 0, 25'00, 0, false}};
  story.when(begin{.days = 1}).then({has_begun, page_wanted{"r-1", 1, yesterday - 10min, ""}});
  story.when(begin{}).rejected("reconciliation_exists");
  story.when(record_page{1, some, "pi_1"}).then({page_read{some}, page_wanted{"r-1", 2, yesterday - 10min, "pi_1"}});
  story.when(record_page{1, some, "pi_1"}).without_effect();
  story.when(record_page{2, {}, ""})
      .then({page_read{}, page_wanted{.id = "r-1", .number = 3, .since = yesterday - 10min, .top_ups = true}});
  story.when(record_page{3, {}, ""}).then({page_read{.top_ups = true}, finished{}});
  story.when(give_up{"late"}).without_effect();
  CHECK(story.now_held().payments == 1);
}

TEST_CASE("reconciliation: it fails with a provider that does not answer, or never ends") {
  reconciliation_story silent, endless;
  silent.given({has_begun}).when(give_up{"provider_failed"}).then({failed{"provider_failed"}});
  silent.when(record_page{1, {}, ""}).without_effect();
  endless.given({has_begun}).given(std::vector<event>(9'999, page_read{}));
  endless.when(record_page{10'000, {}, "more"}).then({page_read{}, failed{"too_many_pages"}});
}

}  // namespace bv::providers::reconciliation
