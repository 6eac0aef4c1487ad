// What handlers may know about a personal text: whether it is blank, and whether two users sent the same.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/schema/types.hpp"
#include "runtime/gateway.hpp"

namespace bv::edge {

/// Seals a text with the key of `owner`, the same way every time.
using text_sealer = std::function<result<std::string>(std::string_view owner, std::string_view text)>;

/// Such a text is not sealed, so that rules can reject it.
bool has_only_spaces(std::string_view text);

/// The request's command with its `$Bv.fingerprintOf` fields filled. A fingerprint can't be reversed, or computed without
/// the key file.
result<bytes> with_fingerprints(const schema::struct_type& root, const runtime::command_request& request,
                                const text_sealer& seal);

}  // namespace bv::edge
