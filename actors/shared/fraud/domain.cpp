#include "actors/fraud_aggregates.hpp"
#include "actors/shared/fraud/fraud.hpp"
#include "actors/shared/fraud/views/fraud_view.hpp"

namespace bv::fraud {

bv::domain domain() {
  return bv::domain("bv_fraud")
      .aggregate(aggregates())
      .view(make_fraud_view(), {make_list_assessments, make_list_examples, make_get_status})
      .saga(review_payment())
      .reaction(signal_review_outcome());
}

}  // namespace bv::fraud
