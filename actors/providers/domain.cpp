#include "sagas/engine/domain.hpp"

namespace bv::providers {

bv::domain domain() { return bv::domain("providers"); }

}  // namespace bv::providers
