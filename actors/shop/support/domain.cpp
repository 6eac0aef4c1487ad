#include <bitvelocity/domain.hpp>

#include "actors/shop/support/support.hpp"
#include "actors/support_aggregates.hpp"

namespace bv::support {

bv::domain domain() {
  return bv::domain("bv_support")
      .aggregate(aggregates())
      .view(support_view())
      .saga(support_round())
      .reaction(case_reactions())
      .reaction(agent_reactions())
      .reaction(letter_reactions());
}

}  // namespace bv::support
