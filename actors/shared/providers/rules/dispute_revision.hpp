// Every event of a dispute describes its whole changeable state. These give it in one form.
#pragma once

#include "actors/shared/processor/contracts/dispute.hpp"

namespace bv::processor::dispute {

inline revised as_revision(const opened& fact) {
  return {status::open, fact.amount, fact.inquiry, fact.fee, 0, fact.number, fact.at};
}

inline revised as_revision(const closed& fact) {
  const bool lost = fact.outcome == outcome::lost;
  const auto reached = lost ? status::lost : fact.outcome == outcome::won ? status::won : status::prevented;
  const auto lost_minor = fact.lost ? fact.lost->minor : lost ? fact.amount.minor : 0;
  return {reached, fact.amount, fact.inquiry, fact.fee, lost_minor, fact.number, fact.at};
}

inline revised as_revision(const revised& fact) { return fact; }

}  // namespace bv::processor::dispute
