#include <bitvelocity/app.hpp>

namespace bv::apps {

app chat() { return {.domains = {"bv_chat"}}; }

}  // namespace bv::apps
