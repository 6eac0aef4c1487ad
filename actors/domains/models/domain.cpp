#include <bitvelocity/domain.hpp>

#include "actors/domains/models/views/deployment.hpp"
#include "actors/domains/models_aggregates.hpp"

namespace bv::models {

bv::domain domain() { return bv::domain("bv_models").aggregate(aggregates()).view(deployment_view()); }

}  // namespace bv::models
