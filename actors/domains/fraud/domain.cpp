#include "actors/domains/fraud/fraud.hpp"
#include "actors/domains/fraud/views/fraud_view.hpp"
#include "actors/domains/fraud_aggregates.hpp"

namespace bv::fraud {

bv::domain domain() {
  return bv::domain("bv_fraud")
      .aggregate(aggregates())
      .view(make_fraud_view(), {make_list_assessments, make_list_examples, make_get_status})
      .saga(review_payment())
      .reaction(signal_review_outcome());
}

}  // namespace bv::fraud
