#pragma once

#include <memory>

#include "sim/plan/playbook.hpp"

namespace bv::payments {

/// What the simulator has to know of the ledger.
std::shared_ptr<const sim::playbook> playbook();

}  // namespace bv::payments
