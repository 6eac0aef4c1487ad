#pragma once

#include "protocols/webhook/domain/contracts/endpoint.hpp"

namespace bv::webhooks::endpoint {

/// Only a 2xx is: a redirect is not followed.
inline bool succeeded(const attempt& tried) { return tried.status / 100 == 2; }

/// Defined with the rules. The list of endpoints uses it too.
void evolve(state& now, const event& happened);

}  // namespace bv::webhooks::endpoint
