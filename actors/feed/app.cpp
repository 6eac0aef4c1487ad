#include <bitvelocity/app.hpp>

namespace bv::apps {

app feed() { return {.domains = {"bv_feed", "bv_experiments"}}; }

}  // namespace bv::apps
