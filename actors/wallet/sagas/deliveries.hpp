#pragma once

#include <bitvelocity/domain.hpp>

namespace bv::payments_sagas {

/// Brings what one account has sent to the other, and back what could not stay there.
sagas::delivery money_on_its_way();

}  // namespace bv::payments_sagas
