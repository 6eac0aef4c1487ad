#include "actors/app.hpp"

namespace bv::apps {

app wallet() {
  return {.domains = {"payments", "providers", "bv_risk", "bv_models", "bv_fraud"}, .takes_payments = true};
}

}  // namespace bv::apps
