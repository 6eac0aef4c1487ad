#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "base/schema/contract.hpp"
#include "base/schema/json/json.hpp"

namespace bv::schema {

// Ids of what a command makes: an order, a refund, a transfer. Whoever sends the command makes them,
// unless its client brings one of his own. The receipt tells them, so that people can ask for the thing.
//
//   auto ids = make_ids(command, make);
//   fill_in(draft, ids);
//   message = draft.finish();
//   own = take_own_id(ids, contract, command, message);    the command then acts once under that id: runtime::own_id_prefix

/// The command's $generated fields, by name.
using made_ids = std::vector<std::pair<std::string_view, std::string>>;

/// One for each such field; `make` gets the field's name, which lives as long as the contract.
made_ids make_ids(const command_type& command, const std::function<std::string(std::string_view field)>& make);

/// Gives them to the draft, for the fields of which its client says
/// nothing. `made` must stay as it is until the draft is finished.
void fill_in(message_draft& draft, const made_ids& made);

/// Puts the ids that the client has brought in the place of those that
/// were made for them. Gives the first; empty: he has brought none.
result<std::string> take_own_id(made_ids& made, const aggregate_contract& of, const command_type& command,
                                bytes_view message);

}  // namespace bv::schema
