#include <bitvelocity/domain.hpp>

#include "actors/models_aggregates.hpp"
#include "actors/shared/models/views/deployment.hpp"

namespace bv::models {

bv::domain domain() { return bv::domain("bv_models").aggregate(aggregates()).view(deployment_view()); }

}  // namespace bv::models
