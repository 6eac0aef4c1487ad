// The parts of the fraud domain.
#pragma once

#include <bitvelocity/domain.hpp>

namespace bv::fraud {

bv::domain domain();

/// Opens the review of a held payment and waits for its outcome. See risk::await_review().
sagas::definition review_payment();
sagas::reaction signal_review_outcome();

}  // namespace bv::fraud
