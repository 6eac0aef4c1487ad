#pragma once

#include "sagas/engine/domain.hpp"

namespace bv::identity {

bv::domain domain();

/// What puts logins and changes of rights into the audit trail: from the log, so each is there once whatever crashes.
std::vector<sagas::reaction> audited();

}  // namespace bv::identity
