#pragma once

#include "sagas/engine/domain.hpp"

namespace bv::sagas {

/// The read model of all sagas, `saga_list`, with GET /api/sagas, GET /api/deadletters and GET /api/bv/runs.
domain_view saga_view();

}  // namespace bv::sagas
