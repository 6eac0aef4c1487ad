#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/schema/contract.hpp"
#include "runtime/random.hpp"

namespace bv::sim {

/// Texts that somebody knows who is about to send a command, by the name of the field
/// that they would fit: ids of things that there are, or that he has made or seen.
using known_texts = std::function<std::vector<std::string>(std::string_view field)>;

/// A body for any command, by the fields, limits, patterns and examples of its contract:
/// mostly plain values, which meet those of others, and now and then one at a limit. What the
/// edge would make up, as an order's id, is in it, from `new_id`. Nothing if the contract has
/// something against all that was tried: a text with an unusual $pattern needs an $example.
std::optional<std::string> make_up_body(const schema::aggregate_contract& of, const schema::command_type& command,
                                        const known_texts& known,
                                        const std::function<std::string(std::string_view field)>& new_id,
                                        runtime::random_source& chance);

/// JSON for any struct, such as a saga's input, made in the same way. It is not validated.
std::string make_up_json(const schema::struct_type& type, const known_texts& known, runtime::random_source& chance);

}  // namespace bv::sim
