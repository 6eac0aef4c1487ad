#pragma once

#include "protocols/edge/protocol.hpp"
#include "sagas/engine/domain.hpp"

namespace bv::tools {

/// What a node hosts and speaks: the program that runs it says so.
struct program {
  domain_list domains;
  edge::protocol_list protocols;
};

}  // namespace bv::tools
