#pragma once

#include "protocols/notifications/domain/contracts/letter.hpp"
#include "sagas/engine/domain.hpp"

namespace bv::notifications {

bv::domain domain();

std::vector<sagas::reaction> reactions();

/// The letter's id is made of the event's place in the log: if that comes again, however late, the letter is there.
sagas::call letter_for(const runtime::logged_event& cause, letter::compose draft);

}  // namespace bv::notifications
