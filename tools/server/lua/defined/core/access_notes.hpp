// Routes, scopes, senders and grants as annotations of a contract (docs/develop/lua-access.md).
// Errors: `bad_declaration`, with the place in the declaration as its context.
#pragma once

#include <boost/json/object.hpp>
#include <map>
#include <string>

#include "base/result.hpp"
#include "tools/server/lua/defined/core/messages.hpp"

namespace bv::repl {

struct access_notes {
  std::string state, events;
  std::map<std::string, std::string> commands;  ///< by name in camel case
};

/// Reads the `access` table of an aggregate's declaration, if it has one.
result<access_notes> read_access(const boost::json::object& declaration, const boost::json::object& commands);

/// The annotations for the keys `scope` and `everybodys` of a query.
result<std::string> query_access_notes(const boost::json::object& query, const std::string& where);

/// Fails if the aggregate refers to a type that is not among `all`, or has a route that one of `all` has too.
result<void> check_access_targets(const schema::aggregate_contract& aggregate, const contracts_by_name& all);

}  // namespace bv::repl
