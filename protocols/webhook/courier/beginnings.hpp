#pragma once

#include "protocols/webhook/courier/mailbag.hpp"

/// Rules know moments, and no places in the log: where a track begins, its first courier finds out. Errors: the log's.
namespace bv::webhook {

/// As it was reported; or at where the log ended when the endpoint was made.
result<endpoint::progress> live_progress(const mailbag& bag, const endpoint::state& of);

/// As it was reported; or all that the replay, which must be there, asks for. It ends at `live` at the latest: what comes
/// behind that is sent anyway.
result<endpoint::progress> replay_progress(const mailbag& bag, const endpoint::state& of,
                                           const runtime::log_cursor& live);

}  // namespace bv::webhook
