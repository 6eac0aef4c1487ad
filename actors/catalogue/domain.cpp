#include "sagas/engine/domain.hpp"

namespace bv::catalogue {

bv::domain domain() { return bv::domain("catalogue"); }

}  // namespace bv::catalogue
