#include "runtime/entities/aggregate.hpp"

#include <doctest/doctest.h>

#include <optional>

namespace bv::test::sleepers {

struct punctual {};
std::optional<int> wake_up(const punctual&);
struct misspelt {};
std::optional<int> wakeup(const misspelt&);

template <class State>
struct timed {
  using state_type = State;
  static constexpr bool has_timer = true;
};
template <class State>
struct untimed {
  using state_type = State;
};

}  // namespace bv::test::sleepers

TEST_CASE("aggregate: whose contract has a timer needs a wake_up, and a misspelt one is none") {
  using namespace bv::test::sleepers;
  using bv::runtime::rules::whole;
  CHECK(whole<timed<punctual>>);
  CHECK_FALSE(whole<timed<misspelt>>);
  CHECK(whole<untimed<misspelt>>);
}
