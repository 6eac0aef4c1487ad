#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace bv::edge {

/// The principal of a caller who names none. Never empty: an empty principal is the system itself.
inline constexpr std::string_view anonymous = "anonymous";

/// Those who run the platform if the config says nothing of them:
/// whom the docs call so, and who `bv` is if it is not told.
std::vector<std::string> usual_operators();

/// Whom auth mode `dev` believes a caller to be: the one he says. `where`
/// is the place where he says it, for people. Error `bad_user_id`.
result<std::string> believed_principal(std::string_view said, std::string_view where);

/// The id of a command that makes something under an id of its
/// client's own: the same on every wire. See runtime::own_id_prefix.
std::string own_command_id(std::string_view principal, std::string_view id);

/// Whether a client may give that as the correlation of what it asks:
/// it is kept in the journal. 1 to 128 visible ASCII characters.
bool is_correlation(std::string_view said);
/// Error `bad_correlation_id`, of what he says at `where`.
result<void> check_correlation(std::string_view said, std::string_view where);

}  // namespace bv::edge
