#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "base/schema/contract.hpp"

namespace bv::sim {

/// What a client has kept of the states that it saw, by the field's path; a body names it so: {code}.
using kept_fields = std::map<std::string, std::string>;
/// Stands for what will be seen only when the run is under way: it fits numbers and texts.
inline const std::string not_yet_seen = "1";

/// A command as the gateway takes it, from JSON. Unlike at the edge the body may hold what a server makes up
/// (an order's id): a plan says what comes of it. Errors: those of schema::message_draft, `malformed_json`.
result<bytes> encode_command(const schema::aggregate_contract& contract, const schema::command_type& command,
                             std::string body, const kept_fields& kept = {});

/// Puts `value` wherever `text` names it: `name` is "code" where the text has {code}.
void fill_in(std::string& text, std::string_view name, std::string_view value);

}  // namespace bv::sim
