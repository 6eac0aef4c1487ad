#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "base/result.hpp"
#include "base/schema/contract.hpp"
#include "tools/server/lua/defined/core/contract_writer.hpp"

namespace bv::repl {

/// The contract that a declaration of an aggregate in Lua stands for, as the text of a .capnp file:
///
///   {"doc": "…", "domain": "dev", "state": FIELDS, "commands": {"issue": FIELDS}, "events": {"issued": FIELDS}}
///
/// FIELDS are kinds by name: `text`, `integer`, `number`, `boolean`, `money`, `instant`, `draft | sent | paid`; an object of fields for a struct; {"list": KIND};
/// or {"1": KIND, "min": 1, "max": 90, "doc": "…", "nullable": true}. Fields that `before` has keep their numbers, so that what is stored can be read.
/// Among a command's fields may stand "internal": true or "timer": true, among an event's "deletes": true, and in any table "since": 2.
/// "access" holds routes, scopes and grants (core/access_notes.hpp).
/// Errors: `bad_declaration`, `schema_incompatible`; the context is the place in it.
result<std::string> contract_text(const std::string& name, const boost::json::object& declaration,
                                  const schema::aggregate_contract* before, numbering how = numbering::by_history);

/// Reads such a text. Errors: `schema_invalid`.
result<schema::contract_set> read_contract(const std::string& name, const std::string& text);

}  // namespace bv::repl
