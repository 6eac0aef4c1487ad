#include <bitvelocity/domain.hpp>

#include "actors/risk_aggregates.hpp"

namespace bv::risk {

bv::domain domain() { return bv::domain("bv_risk").aggregate(aggregates()); }

}  // namespace bv::risk
