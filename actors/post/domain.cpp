#include "sagas/engine/domain.hpp"

namespace bv::post {

bv::domain domain() { return bv::domain("post"); }

}  // namespace bv::post
