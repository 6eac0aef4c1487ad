#include "sagas/engine/domain.hpp"

namespace bv::webhooks {

bv::domain domain() { return bv::domain("webhooks"); }

}  // namespace bv::webhooks
